"""Applies planned configuration changes. Operators can log in throughout, and an interrupted run can be retried."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

from ..api.server import Server
from ..api.transport import Secret
from ..common.polling import retry
from ..errors import DeclarationError, ReconcileError, RefusedError, SecretsError
from . import access, budgets, guards, leftovers, mounts, operator_tokens, policies, refusals
from . import ledger as ledgers
from . import live as lives
from . import plan as plans
from .candidate import DEFAULT, Candidate, copies, login_objects, required_capabilities
from .declare import Declaration
from .engines.contents import Contents
from .engines.paths import misplaced, without_rights
from .fields import JWT_TYPES, OTHER_AUTH
from .ledger import Ledger
from .live import Live
from .objects import INNER, MOUNTED, DeclaredObject, Ident, about, api_path
from .plan import Plan, Step
from .without_backup import keeping_secrets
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
        revoked: whether the tokens of removed operators were revoked.
    """

    plan: Plan
    changed: bool
    notes: list[str]
    problems: Sequence[str] = ()
    revoked: bool = False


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
        keep_secrets: the backup has failed, so delete and convert no secret.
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
        keep_secrets: bool = False,
    ) -> None:
        self.keep_secrets = keep_secrets
        self.isolated = isolated
        self.test_login = test_login and not isolated
        self.lock_out_all_vos = lock_out_all_vos
        self.server = server
        self.declaration = declaration
        self.jwt = jwt
        self.access_only = access_only
        self._misplaced: Collection[Ident] = ()

    def run(self, *, check_mode: bool) -> Result:
        """Plan the changes, and apply them unless in check mode.

        Raises:
            DeclarationError: the run would write an object that is not valid.
            ReconcileError: the server refused a write, or a change of the operators' login is untested or failed its test.
            NodeError: the server refused a read or did not respond.
        """
        stored = ledgers.read(self.server)
        dropped = self._dropped_settings(stored)
        live = lives.read(self.server, [*self._declared({}), *dropped], stored.managed["auth"])
        problems = self._skip_misplaced(live)
        declared = [*self._declared(live.accessors), *(each for each in dropped if _keeps_settings(each.ident, live))]
        budgets.ignore_write_block(live, declared)
        # Stop managing undeclared objects that were deleted manually, so that we never remove a later object that somebody
        # else creates with the same name.
        ledger = (
            stored if self.access_only else replace(stored, managed=plans.without_missing(stored.managed, declared, live))
        )
        vos = [] if self.access_only else self.declaration.vos
        plan = plans.make(declared, live, ledger, vos=vos, remove=self.declaration.remove, partial=self.access_only)
        guards.refuse_unknown_fields(self.server, plan.steps, live)
        notes = self._validate(plan, live, check_mode=check_mode)
        lockout = guards.lockout_of_all_users(plan, declared, self.declaration.program_clients)
        incomplete = guards.write_without_secret(plan, self.declaration.incomplete)
        if reason := guards.change_of_the_user_claim(plan, stored) or lockout or incomplete:
            if not check_mode:
                raise ReconcileError(reason)
            notes.append(reason)
        if not self.lock_out_all_vos and (reason := guards.lockout_of_all_vos(plan, live, stored)):
            if not check_mode:
                raise ReconcileError(f"{reason} Nothing was changed.")
            notes.append(reason)
        contents = Contents(self.server, [] if self.access_only else self._all_objects(live.accessors), stored, live)
        written = refusals.written_by(contents.added_to(plan).steps) - self._with_the_same_own_rules(plan, live)
        problems += refusals.enforce(refusals.find(self.declaration, written), written)
        plan = self._with_removed_content(keeping_secrets(plan, live) if self.keep_secrets else plan)
        open_methods = leftovers.open_methods(plan, live)
        plan = replace(plan, kept=[each for each in plan.kept if each not in open_methods])
        field_notes, field_problems = leftovers.undeclared_fields(declared, live)
        notes += [*field_notes, *self._unknown_removals(live, stored)]
        problems += [*open_methods.values(), *field_problems]
        managed = plans.with_names(ledger.managed, [each.ident for each in declared], vos) | contents.managed()
        changed = contents.added_to(plan).changes or plans.without_removed(managed, plan) != stored.managed
        changed |= contents.fingerprints != stored.fingerprints
        revokes = not self.access_only and (access.removes_an_operator(plan) or operator_tokens.is_pending(self.server))
        if check_mode:
            notes += ["The tokens of removed operators would be revoked."] if revokes else []
            return self._described(Result(plan, changed or revokes, notes, problems, revokes), declared, contents)
        try:
            problems += self._apply(plan, live, stored, managed, contents) if changed else []
        except SecretsError:
            with suppress(SecretsError):  # the next run repeats it
                if revokes and operator_tokens.is_pending(self.server):
                    operator_tokens.revoke(self.server)
            raise
        try:
            notes += operator_tokens.revoke(self.server) if revokes else []
        except SecretsError as error:
            problems.append(f"The tokens of removed operators may still be valid. {error} Run this again.")
        if not self.access_only:
            ledgers.record_version(self.server)
        return self._described(Result(plan, changed or revokes, notes, problems, revokes), declared, contents)

    def _described(self, result: Result, declared: Sequence[DeclaredObject], contents: Contents) -> Result:
        """Return a result with the changes inside the mounts, which only the run may know, and with notes on its plan."""
        plan = contents.added_to(result.plan)
        notes = [f"{ident} existed before it was declared. This project manages it from now on." for ident in plan.adopted]
        notes += [*access.lingering_permissions([*declared, *contents.objects], plan), *contents.notes(plan.removed)]
        notes += [
            f"WARNING: {ident} is converted to KV version 2, which cannot be undone. Its secrets move to "
            f"{ident.name}/data/, so clients and policies with the old paths stop working."
            for ident in plan.upgraded
        ]
        if self.isolated:
            skipped = [f"the settings of auth/{each.ident.name}" for each in declared if self._is_skipped(each)]
            untried = ", ".join([*skipped, "the test of the operators' login"])
            notes.append(f"Not tested, because the server cannot reach the identity provider: {untried}.")
        return replace(result, plan=plan, notes=[*result.notes, *notes], problems=[*result.problems, *contents.problems()])

    def _dropped_settings(self, ledger: Ledger) -> list[DeclaredObject]:
        """Return the settings that this project has written for a declared auth method, and that are no longer declared."""
        paths = set() if self.access_only else ledger.managed["config"] & set(self.declaration.auth_paths)
        declared = {each.ident for each in self.declaration.objects} | self.declaration.incomplete
        dropped = sorted({Ident("config", path) for path in paths} - declared)
        return [DeclaredObject(ident, {}, exact=True, fields=OTHER_AUTH) for ident in dropped]

    def _is_skipped(self, declared: DeclaredObject) -> bool:
        return self.isolated and any(declared.content.get(field) for field in _FETCHED_URL_FIELDS)

    def _unknown_removals(self, live: Live, ledger: Ledger) -> list[str]:
        existing = {str(ident) for ident in live.present} | {f"vo:{name}" for name in ledger.managed[ledgers.VOS]}
        return [
            f"vault_config_remove contains {name}, which does not exist. Remove it from the list."
            for name in sorted(self.declaration.remove - existing)
        ]

    def _with_removed_content(self, plan: Plan) -> Plan:
        """Return the plan with the content of removed objects, for the diff."""
        removals = [step for step in plan.steps if step.action == "remove" and step.ident.kind not in MOUNTED]
        found = self.server.each(removals, lambda step: self.server.read(api_path(step.ident)) or {})
        contents = {step.ident: content for step, content in zip(removals, found, strict=True)}
        return replace(plan, steps=[replace(step, before=contents.get(step.ident, step.before)) for step in plan.steps])

    def _skip_misplaced(self, live: Live) -> list[str]:
        """Leave out the objects whose mount has another version, and return a message for each.

        Until a mount is converted, `config` is the name of a secret, which the generated rules must not open.
        """
        self._misplaced = found = misplaced(self.declaration.objects, live.content)
        advice = "so this was skipped. Run this again after the mount's conversion."
        return [about(ident, f"{place.mount} had another version, {advice}") for ident, place in found.items()]

    def _all_objects(self, accessors: Mapping[str, str]) -> list[DeclaredObject]:
        objects = [each for each in self.declaration.objects if each.ident not in self._misplaced]
        return replace(self.declaration, objects=objects).all_objects(accessors)

    def _declared(self, accessors: Mapping[str, str]) -> list[DeclaredObject]:
        objects = (each for each in self._all_objects(accessors) if each.ident.kind not in INNER)
        return [each for each in objects if each.access or not self.access_only]

    # --- validation ----------------------------------------------------------------------------------------------------

    def _validate(self, plan: Plan, live: Live, *, check_mode: bool) -> list[str]:
        """Raise if a plan cannot be applied. In check mode, a missing access token is returned as a note instead."""
        problems = [*guards.impossible_steps(plan, live), *guards.misplaced_quotas(self.server, plan, live)]
        problems += guards.missing_types(self.server, plan)
        for step in plan.steps:
            if step.ident.kind == "policy" and step.declared:
                problems += policies.problems(step.ident.name, step.declared.content["policy"])
        if problems:
            raise DeclarationError("\n".join(problems))
        critical = self._login_changes(plan)
        if not critical or self.jwt.reveal():
            return []
        reason = (
            f"This changes the operators' login ({', '.join(str(step.ident) for step in critical)}), which must be tested "
            "with an access token"
        )
        if not check_mode:
            raise ReconcileError(
                f"{reason}. Set OIDC_ACCESS_TOKEN or a working OIDC_AGENT_ACCOUNT, and run this again. Nothing was changed."
            )
        return [f"{reason}. Set OIDC_ACCESS_TOKEN or a working OIDC_AGENT_ACCOUNT when you apply it."]

    def _with_the_same_own_rules(self, plan: Plan, live: Live) -> set[Ident]:
        """Return the policies in which only the generated rules change, as they can with an upgrade."""
        before = {step.ident: step.before["policy"] for step in plan.steps if _changes_only_generated_rules(step)}
        # Compare with the policy's own text, because that could imitate the line before the generated rules.
        own = replace(self.declaration, objects=[each for each in self.declaration.objects if each.ident.kind not in INNER])
        changed = (each for each in own.all_objects(live.accessors) if each.ident in before) if before else ()
        return {each.ident for each in changed if each.content["policy"].strip() == without_rights(before[each.ident])}

    def _login_changes(self, plan: Plan) -> list[Step]:
        """Return the changes that could lock operators out."""
        if not self.test_login:
            return []
        watched = login_objects(self.declaration.objects)
        if self.access_only:  # no operator can log in yet, so a change of the policy `default` locks nobody out
            watched -= {DEFAULT}
        return [step for step in plan.steps if step.ident in watched and not _changes_only_generated_rules(step)]

    # --- changes -------------------------------------------------------------------------------------------------------

    def _apply(
        self, plan: Plan, live: Live, stored: Ledger, managed: Mapping[str, set[str]], contents: Contents
    ) -> list[str]:
        """Apply a plan, and return a message for each object that is still not as declared."""
        mount = Ident("mount", ledgers.MOUNT)
        first = [step for step in plan.steps if step.ident == mount and step.action == "create"]
        for step in first:  # the ledger cannot be written until its mount exists
            mounts.enable(self.server, mount, step.after)
            self._wait_for_versions(mount.name)
        steps = [
            step for step in plan.steps if step not in first and not (step.declared and self._is_skipped(step.declared))
        ]
        critical = {step.ident for step in self._login_changes(plan)}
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

        if access.removes_an_operator(plan):
            operator_tokens.mark_pending(self.server)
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
        budgets.ignore_write_block(live, self._declared(live.accessors))
        unchanged = {}
        for each in written:
            _, after = plans.field_changes(each, live.content.get(each.ident, {}))
            if names := sorted([*after.pop("tune", ()), *after]):
                unchanged[each.ident] = names
        return unchanged

    def _test_login(self, critical: set[Ident], live: Live) -> None:
        declared = {each.ident: each for each in self._declared(live.accessors)}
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
        declared = {each.ident: each for each in self._declared(live.accessors)}
        return [replace(step, declared=declared.get(step.ident, step.declared)) for step in steps]


def _keeps_settings(config: Ident, live: Live) -> bool:
    """Return whether undeclared settings stay, with only their token fields reset. Those of a jwt method are all reset."""
    return config in live.content and live.content[Ident("auth", config.name)]["type"] not in JWT_TYPES


def _changes_only_generated_rules(step: Step) -> bool:
    """The rules for the key `objects` cannot lock operators out, so they need no login test."""
    is_update = step.ident.kind == "policy" and step.action == "update"
    return is_update and without_rights(step.before["policy"]) == without_rights(step.after["policy"])


def _hashes(done: Iterable[Step], stored: Mapping[str, str]) -> dict[str, str]:
    """Return the ledger's hashes of secret fields, with those of the written or deleted objects replaced."""
    secrets = {str(step.ident): step.declared.secrets if step.declared else {} for step in done}
    kept = {name: hashed for name, hashed in stored.items() if name.rpartition(":")[0] not in secrets}
    return kept | {f"{ident}:{key}": ledgers.hash_of(value) for ident in secrets for key, value in secrets[ident].items()}
