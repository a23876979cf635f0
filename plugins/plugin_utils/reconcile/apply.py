"""Applies planned configuration changes. Operators can log in throughout, and an interrupted run can be retried."""

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace

from ...module_utils.common.polling import retry
from ...module_utils.errors import RefusedError, SecretsError
from ..api.server import Server
from ..api.transport import Secret
from . import access, backups, budgets, guards, mounts, operator_tokens, owed
from . import ledger as ledgers
from . import live as lives
from . import plan as plans
from .candidate import Candidate, copies, required_capabilities
from .declare import Declaration
from .live import Live
from .objects import MOUNTED, DeclaredObject, Ident
from .plan import NO_CHANGES, Plan, Step
from .planner import Planned, Planner
from .write import Writer

VERSIONS_TIMEOUT = 15.0  # seconds until a new KV mount can store versions
_FETCHED_URL_FIELDS = ("oidc_discovery_url", "jwks_url", "jwks_pairs")  # the server connects to these when they are written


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
        access_only: write only what operators need to log in, and remove nothing.
        lock_out_all_vos: allow a plan that removes a login of each VO.
        isolated: the server cannot reach the identity provider, so skip the provider's settings and the login test.
        test_login: test a change of the operators' login on a copy first. A temporary server does not need that.
        backup_first: if the plan destroys secrets, change nothing, so that the caller can take a backup and run again.
        keep_secrets: that backup has failed, so destroy no secret.

    Attributes:
        backup: the backup that this run or an earlier one owes.
        owed_before: whether an earlier run owes it.
        has_begun: whether the run may have changed the configuration.
    """

    def __init__(
        self,
        server: Server,
        declaration: Declaration,
        jwt: Secret,
        *,
        access_only: bool,
        lock_out_all_vos: bool = False,
        isolated: bool = False,
        test_login: bool = True,
        backup_first: bool = False,
        keep_secrets: bool = False,
    ) -> None:
        self.backup = owed.Backup()
        self.owed_before = self.has_begun = False
        self.backup_first = backup_first
        self.isolated = isolated
        self.server = server
        self.declaration = declaration
        self.jwt = jwt
        self.access_only = access_only
        self._planner = Planner(
            server,
            declaration,
            has_jwt=bool(jwt.reveal()),
            access_only=access_only,
            lock_out_all_vos=lock_out_all_vos,
            test_login=test_login and not isolated,
            keep_secrets=keep_secrets,
        )

    def run(self, *, check_mode: bool) -> Result:
        """Plan the changes, and apply them unless in check mode.

        Raises:
            DeclarationError: the run would write an object that is not valid.
            ReconcileError: the server refused a write, or a change of the operators' login is untested or failed its test.
            NodeError: the server refused a read or did not respond.
        """
        planned = self._planner.make(check_mode=check_mode)
        if self.backup_first and not check_mode and (endangered := backups.endangered(planned.whole)):
            return Result(NO_CHANGES, changed=False, notes=[], endangered=endangered)
        is_pending = not self.access_only and bool(owed.read(self.server, owed.REVOCATION))
        revokes = is_pending or (not self.access_only and access.removes_an_operator(planned.plan))
        needs_backup = is_pending or (not self.access_only and backups.is_needed_after(planned.whole))
        changes, problems = planned.changes, []
        if check_mode:
            self.backup = owed.Backup(owed.UNRECORDED if needs_backup else "")
            notes = ["The tokens of removed operators would be revoked."] if revokes else []
            return self._described(planned, notes, [], changed=changes or revokes)

        self.backup = owed.Backup("" if self.access_only else owed.read(self.server, owed.BACKUP))
        self.owed_before = bool(self.backup.stamp)
        if is_pending:  # the run that has left it may be of a release that did not record its backup
            self.backup.record(self.server)
        try:
            problems += self._apply(planned, needs_backup=needs_backup) if changes else []
        except SecretsError:
            with suppress(SecretsError):  # the next run repeats it
                if revokes:
                    operator_tokens.revoke(self.server)
            raise
        try:
            notes = operator_tokens.revoke(self.server) if revokes else []
        except SecretsError as error:
            notes = []
            problems.append(f"The tokens of removed operators may still be valid. {error} Run this again.")
        if not self.access_only:
            ledgers.record_version(self.server)
        return self._described(planned, [*notes, *self.backup.warnings], problems, changed=changes or revokes)

    def _described(self, planned: Planned, more_notes: list[str], more_problems: list[str], *, changed: bool) -> Result:
        """Return the result with the changes inside the mounts, which only the run may know, and with notes on its plan."""
        plan, contents, declared = planned.whole, planned.contents, planned.declared
        notes = [f"{ident} existed before it was declared. This project manages it from now on." for ident in plan.adopted]
        notes += [*access.lingering_permissions([*declared, *contents.objects], plan), *contents.notes(plan.removed)]
        notes += backups.warnings(plan)
        if self.isolated:
            skipped = [f"the settings of auth/{each.ident.name}" for each in declared if self._is_skipped(each)]
            untried = ", ".join([*skipped, "the test of the operators' login"])
            notes.append(f"Not tested, because the server cannot reach the identity provider: {untried}.")
        problems = [*planned.problems, *more_problems, *contents.problems()]
        if waiting := sorted(planned.skipped | contents.waiting):
            problems.append(f"The run skips these objects because of a conflict: {', '.join(map(str, waiting))}.")
        return Result(plan, changed, [*planned.notes, *more_notes, *notes], problems)

    def _is_skipped(self, declared: DeclaredObject) -> bool:
        return self.isolated and any(declared.content.get(name) for name in _FETCHED_URL_FIELDS)

    # --- changes -------------------------------------------------------------------------------------------------------

    def _apply(self, planned: Planned, *, needs_backup: bool) -> list[str]:
        """Apply a plan, and return a message for each object that is still not as declared."""
        plan, live, stored, managed, contents = planned.plan, planned.live, planned.stored, planned.managed, planned.contents
        mount = Ident("mount", ledgers.MOUNT)
        first = [step for step in plan.steps if step.ident == mount and step.action == "create"]
        for step in first:  # the ledger cannot be written until its mount exists
            mounts.enable(self.server, mount, step.after)
            self._wait_for_versions(mount.name)
        steps = [
            step for step in plan.steps if step not in first and not (step.declared and self._is_skipped(step.declared))
        ]
        critical = {step.ident for step in self._planner.login_changes(plan)}
        during = plans.with_names(managed, copies(critical)) if critical else managed
        # No secret matches an empty hash, so the next run repeats an interrupted write, also with the earlier secret.
        changing = {f"{step.ident}:{key}" for step in steps for key in step.after} & stored.hashes.keys()
        before, stored = stored, ledgers.write(self.server, stored, during, stored.hashes | dict.fromkeys(changing, ""))
        if critical:
            try:
                self._test_login(critical, live)
            except SecretsError:
                with suppress(SecretsError):  # nothing was created, so the ledger must not list it
                    ledgers.write(self.server, stored, before.managed, before.hashes)
                raise

        self.has_begun = True
        if needs_backup:
            self.backup.record(self.server)
        if access.removes_an_operator(plan):
            owed.record(self.server, owed.REVOCATION)
        writer = Writer(self.server, live, critical)
        writer.write(steps, MOUNTED)
        if any(step.ident.kind == "auth" for step in steps):
            mounted = lives.read(self.server, [], ())
            live.accessors = mounted.accessors
            steps = self._with_accessors(steps, live)
            guards.refuse_unknown_fields(self.server, steps, mounted)
        writer.apply(steps, [f"{self.declaration.vo_folder}/{name}/" for name in plan.removed_vos], contents.apply)

        done = [step for step in steps if step.ident in writer.done]
        applied = replace(plan, steps=done, removed_vos=[] if writer.failed else plan.removed_vos)
        remaining = plans.without_removed(managed, applied) | contents.managed()
        ledgers.write(self.server, stored, remaining, _hashes(done, stored.hashes), contents.fingerprints)
        writer.raise_failures(contents.added_to(replace(plan, steps=steps)).steps)
        unchanged = self._read_back([step.declared for step in done if step.declared]) | contents.unchanged
        return [
            f"{ident} was written, but the server does not return the declared value of {', '.join(names)}. "
            "Declare the value as the server returns it. See docs/declarations.md#troubleshooting."
            for ident, names in unchanged.items()
        ]

    def _read_back(self, written: Sequence[DeclaredObject]) -> dict[Ident, list[str]]:
        """Return the fields that did not take their values, by object."""
        live = lives.read(self.server, written, {each.ident.auth for each in written} - {""}) if written else Live()
        budgets.ignore_write_block(live, self._planner.declared(live.accessors))
        unchanged = {}
        for each in written:
            _, after = plans.field_changes(each, live.content.get(each.ident, {}))
            if names := sorted([*after.pop("tune", ()), *after]):
                unchanged[each.ident] = names
        return unchanged

    def _test_login(self, critical: set[Ident], live: Live) -> None:
        declared = {each.ident: each for each in self._planner.declared(live.accessors)}
        required = dict(required_capabilities(self.declaration.objects))
        Candidate(self.server, self.jwt, declared, critical, required).test()

    def _wait_for_versions(self, mount: str) -> None:
        """Wait until the server has converted a new KV mount to version 2."""
        retry(
            lambda: self.server.read(f"{mount}/config"),
            is_temporary=lambda error: isinstance(error, RefusedError),
            timeout=VERSIONS_TIMEOUT,
            pause=0.05,
        )

    def _with_accessors(self, steps: Iterable[Step], live: Live) -> list[Step]:
        """Return the steps with the accessors of new auth methods in the policies."""
        declared = {each.ident: each for each in self._planner.declared(live.accessors)}
        return [replace(step, declared=declared.get(step.ident, step.declared)) for step in steps]


def _hashes(done: Iterable[Step], stored: Mapping[str, str]) -> dict[str, str]:
    """Return the ledger's hashes of secret fields, with those of the written or deleted objects replaced."""
    secrets = {str(step.ident): step.declared.secrets if step.declared else {} for step in done}
    kept = {name: hashed for name, hashed in stored.items() if name.rpartition(":")[0] not in secrets}
    return kept | {f"{ident}:{key}": ledgers.hash_of(value) for ident in secrets for key, value in secrets[ident].items()}
