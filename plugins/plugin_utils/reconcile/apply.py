"""Applies planned configuration changes. Operators can log in throughout, and an interrupted run can be retried."""

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace

from ...module_utils.common import operations
from ...module_utils.common.polling import retry
from ...module_utils.errors import ReconcileError, RefusedError, SecretsError
from ..api.server import Server
from ..api.transport import Secret
from . import access, backups, budgets, guards, mounts, operator_tokens, owed, planner, report, users_path, waiting
from . import ledger as ledgers
from . import live as lives
from . import plan as plans
from .candidate import Candidate, copies, required_capabilities
from .declare import Declaration
from .live import Live
from .objects import INNER, MOUNTED, DeclaredObject, Ident
from .plan import NO_CHANGES, Plan, Reason, Step, Why
from .planner import Options, Planned
from .write import Writer

VERSIONS_TIMEOUT = 15.0  # seconds until a new KV mount can store versions


@dataclass(frozen=True)
class Result:
    """Result of a run.

    Attributes:
        plan: the changes that were made, or would be in check mode.
        changed: whether there were any.
        notes: messages for the operator.
        problems: messages with which the playbook fails at its end.
        endangered: if a backup must be taken first, the result of `backups.endangered`. Nothing was changed then.
    """

    plan: Plan
    changed: bool
    notes: list[str]
    problems: Sequence[str] = ()
    endangered: Mapping[Ident, str] = field(default_factory=dict)


class Run:
    """Compares the server with a declaration, and applies the differences.

    Args:
        server: the active node's API, with a token that may change the configuration.
        declaration: the declared configuration.
        jwt: an operator's access token, to test changes of the operators' login; may be empty.
        options: the fields of `planner.Options`.

    Attributes:
        backup: the backup that this run or an earlier one owes.
        owed_before: whether an earlier run owes it.
        has_begun: whether the run may have changed the configuration.
    """

    def __init__(self, server: Server, declaration: Declaration, jwt: Secret, **options: bool) -> None:
        self.backup = owed.Backup()
        self.owed_before = self.has_begun = False
        self.server = server
        self.declaration = declaration
        self.jwt = jwt
        self.options = Options(**options)

    def run(self, *, check_mode: bool) -> Result:
        """Plan the changes, and apply them unless in check mode.

        Raises:
            DeclarationError: the run would write an object that is not valid.
            ReconcileError: the server refused a write, or a change of the operators' login is untested or failed its test.
            NodeError: the server refused a read or did not respond.
        """
        is_whole = not self.options.access_only
        if is_whole and not check_mode:
            self.backup = owed.Backup(owed.read(self.server, owed.BACKUP))
            self.owed_before = bool(self.backup.stamp)
        has_jwt = bool(self.jwt.reveal())
        planned = planner.make(self.server, self.declaration, self.options, has_jwt=has_jwt, check_mode=check_mode)
        plan, problems = planned.plan, list[str]()
        if self.options.backup_first and not check_mode and (endangered := backups.endangered(plan)):
            return Result(NO_CHANGES, changed=False, notes=[], endangered=endangered)
        is_pending = is_whole and bool(owed.read(self.server, owed.REVOCATION))
        revokes = is_pending or (is_whole and access.removes_an_operator(plan))
        if check_mode:
            self.backup = owed.Backup(owed.UNRECORDED if is_pending or (is_whole and backups.is_needed_after(plan)) else "")
            notes = ["The tokens of removed operators would be revoked."] if revokes else []
            return self._described(planned, plan, notes, [], changed=planned.changes or revokes)

        if is_pending:  # the run that has left it may be of a release that did not record its backup
            self.backup.record(self.server)
        try:
            plan, problems = self._apply(planned) if planned.changes else (plan, problems)
        except SecretsError:
            with suppress(SecretsError):  # the next run repeats it
                if revokes:
                    operator_tokens.revoke(self.server)
            raise
        try:
            notes = operator_tokens.revoke(self.server) if revokes else []
        except SecretsError as error:
            notes = []
            problems.append(operator_tokens.not_revoked(error, plan))
        if is_whole:
            ledgers.record_version(self.server)
        return self._described(planned, plan, [*notes, *self.backup.warnings], problems, changed=planned.changes or revokes)

    def _described(self, planned: Planned, plan: Plan, notes: list[str], problems: list[str], *, changed: bool) -> Result:
        """Return the result with all messages. `plan` has the changes that were made, or would be."""
        notes = [*planned.notes, *notes]
        notes += [f"{ident} existed before it was declared. This project manages it from now on." for ident in plan.adopted]
        notes += access.lingering_permissions(planned.declaration.all_objects(planned.live.accessors), plan)
        unread = {step.ident for step in plan.steps if step.action == plans.COMPARE}
        notes += [f"{ident} is generated{', unless it exists' if ident in unread else ''}." for ident in plan.new_keys]
        notes += backups.warnings(plan)
        if self.options.isolated:
            skipped = (ident.name for ident, reason in plan.unwritten.items() if reason.why is Why.ISOLATED)
            untried = ", ".join([*(f"the settings of auth/{path}" for path in skipped), "the test of the operators' login"])
            notes.append(f"Not tested, because the server cannot reach the identity provider: {untried}.")
        return Result(plan, changed, notes, [*report.problems(plan), *planned.problems, *problems])

    # --- changes -------------------------------------------------------------------------------------------------------

    def _apply(self, planned: Planned) -> tuple[Plan, list[str]]:
        """Apply a plan. Return what was applied, and a message for each written object that is still not as declared."""
        plan, live = planned.plan, planned.live
        mount = Ident("mount", operations.MOUNT)
        first = [step for step in plan.steps if step.ident == mount and step.action == "create"]
        for step in first:  # the ledger cannot be written until its mount exists
            mounts.enable(self.server, mount, step.after)
            self._wait_for_versions(mount.name)
        stored = self._prepare(planned)

        writer = Writer(self.server, live, planned.critical)
        later = plan.upgraded
        writer.write((step for step in plan.steps if step not in first and step.ident not in later), MOUNTED)
        writer.done |= {step.ident for step in first}
        mounted = lives.read(self.server, [], ()) if writer.done else live
        if any(step.ident.kind == "auth" for step in plan.steps):
            live.accessors = mounted.accessors
            plan = _with_accessors(plan, planned.declaration.all_objects(live.accessors))
            guards.refuse_unknown_fields(self.server, plan, mounted)
        writer.convert(plan.steps, later)
        if not writer.done.issuperset(later):
            plan = waiting.only_revocations(plan, live, Why.POSTPONED, writer.done)
        writer.apply(plan.steps, self.declaration.vo_folder, lambda: self._write_contents(planned, plan, writer, mounted))

        applied = plan.without(writer.unwritten)
        applied = replace(applied, unwritten={**applied.unwritten, **writer.unwritten})  # a waiting role can be refused too
        written = [step for step in plan.steps if step.ident in writer.done]
        has_contents = any(step.ident.kind in INNER for step in written)
        again = planned.contents.compare(self.server, mounted) if has_contents else planned.found
        managed = plans.with_names(planned.managed, [ident for ident in plan.new_keys if ident in writer.done])
        whole = [step for step in written if step.ident not in plan.unwritten]
        fingerprints = again.fingerprints | planned.found.fingerprints | stored.fingerprints  # none is ever replaced
        ledgers.write(
            self.server, stored, plans.without_removed(managed, applied), _hashes(whole, stored.hashes), fingerprints
        )
        if writer.failed or plan.waits:  # the caller records the expected configuration only after a complete run
            users_path.stop_expecting(self.server, applied.removed)
        if writer.failed:
            raise ReconcileError("\n".join([*report.problems(applied), *planned.problems]))
        unchanged = self._read_back([step.declared for step in written if step.declared and step.ident.kind not in INNER])
        updates = (step for step in again.plan.steps if step.action == "update" and step.ident in writer.done)
        unchanged |= {step.ident: sorted(step.after) for step in updates if step.ident not in plan.unwritten}
        return applied, [
            *(
                again.plan.unwritten[ident].message
                for ident in sorted(again.conflicts.keys() & writer.done - plan.unwritten.keys())
            ),
            *(
                f"{ident} was written, but the server does not return the declared value of {', '.join(names)}. "
                "Declare the value as the server returns it. See docs/declarations.md#troubleshooting."
                for ident, names in unchanged.items()
            ),
        ]

    def _prepare(self, planned: Planned) -> ledgers.Ledger:
        """Test the operators' login, and record what the next run needs if this one is killed. Return the ledger."""
        plan, before, critical = planned.plan, planned.stored, planned.critical
        during = plans.with_names(planned.managed, copies(critical)) if critical else planned.managed
        # No secret matches an empty hash, so the next run repeats an interrupted write, also with the earlier secret.
        changing = {f"{step.ident}:{key}" for step in plan.steps for key in step.after} & before.hashes.keys()
        stored = ledgers.write(self.server, before, during, before.hashes | dict.fromkeys(changing, ""))
        if critical:
            try:
                self._test_login(planned)
            except SecretsError:
                with suppress(SecretsError):  # nothing was created, so the ledger must not list it
                    ledgers.write(self.server, stored, before.managed, before.hashes)
                raise
        self.has_begun = True
        if not self.options.access_only and backups.is_needed_after(plan):
            self.backup.record(self.server)
        if access.removes_an_operator(plan):
            owed.record(self.server, owed.REVOCATION)
        return stored

    def _write_contents(self, planned: Planned, plan: Plan, writer: Writer, mounted: Live) -> None:
        """Apply the changes inside mounts and auth methods. Those of a new mount are compared only now."""
        contents, steps = planned.contents, [step for step in plan.steps if step.ident.kind in INNER]
        if not steps:
            return
        created = mounted.mounted.keys() - planned.live.present
        new = {step.ident for step in steps if step.declared and contents.places[step.ident].mount in created}
        with contents.permissions(self.server, mounted):
            if new:
                found = contents.compare(self.server, mounted)
                invalid = {ident: Reason(Why.REFUSED, f"{ident}: {' '.join(each)}") for ident, each in found.invalid.items()}
                skipped = found.plan.without(found.unreadable()).unwritten
                reasons = {ident: Reason(Why.SKIPPED, reason.message) for ident, reason in skipped.items()} | invalid
                writer.unwritten |= {ident: reasons[ident] for ident in new & reasons.keys()}
                writer.done |= new - reasons.keys() - {step.ident for step in found.plan.steps}  # as declared by default
                steps = [
                    *(step for step in steps if step.ident not in new),
                    *(s for s in found.plan.steps if s.ident in new),
                ]
            writer.delete(steps, INNER)
            for kind in INNER:
                writer.write(steps, [kind], lambda step: contents.write(self.server, step))

    def _read_back(self, written: Sequence[DeclaredObject]) -> dict[Ident, list[str]]:
        """Return the fields that did not take their values, by object."""
        live = lives.read(self.server, written, {each.ident.auth for each in written} - {""}) if written else Live()
        budgets.ignore_write_block(live, self.declaration.all_objects(live.accessors))
        unchanged = {}
        for each in written:
            _, after = plans.field_changes(each, live.content.get(each.ident, {}))
            if names := sorted([*after.pop("tune", ()), *after]):
                unchanged[each.ident] = names
        return unchanged

    def _test_login(self, planned: Planned) -> None:
        """Test the login as it will be after the run, in which the settings of its auth method can wait."""
        live = planned.live
        declared = {each.ident: each for each in planned.declaration.all_objects(live.accessors)}
        for ident in planned.plan.unwritten.keys() & live.content.keys() & declared.keys():
            declared[ident] = plans.as_stored(declared[ident], live.content[ident])
        required = dict(required_capabilities(self.declaration.objects))
        Candidate(self.server, self.jwt, declared, planned.critical, required).test()

    def _wait_for_versions(self, mount: str) -> None:
        """Wait until the server has converted a new KV mount to version 2."""
        retry(
            lambda: self.server.read(f"{mount}/config"),
            is_temporary=lambda error: isinstance(error, RefusedError),
            timeout=VERSIONS_TIMEOUT,
            pause=0.05,
        )


def _with_accessors(plan: Plan, declared: Iterable[DeclaredObject]) -> Plan:
    """Return the plan with the accessors of new auth methods in the policies."""
    policies = {each.ident: each for each in declared if each.ident.kind == "policy"}
    return replace(plan, steps=[replace(step, declared=policies.get(step.ident, step.declared)) for step in plan.steps])


def _hashes(done: Iterable[Step], stored: Mapping[str, str]) -> dict[str, str]:
    """Return the ledger's hashes of secret fields, with those of the written or deleted objects replaced."""
    secrets = {str(step.ident): step.declared.secrets if step.declared else {} for step in done}
    kept = {name: hashed for name, hashed in stored.items() if name.rpartition(":")[0] not in secrets}
    return kept | {f"{ident}:{key}": ledgers.hash_of(value) for ident in secrets for key, value in secrets[ident].items()}
