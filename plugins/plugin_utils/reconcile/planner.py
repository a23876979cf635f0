"""Compares the server with a declaration. Refuses a plan that is wrong, and takes out the changes that must wait."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from ...module_utils.errors import DeclarationError, ReconcileError
from ..api.server import Server
from . import backups, budgets, conflicts, guards, leftovers, policies, refusals, skipping
from . import ledger as ledgers
from . import live as lives
from . import plan as plans
from .candidate import DEFAULT, login_objects
from .declare import Declaration
from .engines.contents import Contents
from .engines.paths import Place, misplaced, without_rights
from .fields import JWT_TYPES, OTHER_AUTH
from .ledger import Ledger
from .live import Live
from .objects import INNER, MOUNTED, DeclaredObject, Ident, about, api_path
from .plan import Plan, Step


@dataclass(frozen=True)
class Planned:
    """What a run has read, and what it will do.

    Attributes:
        plan: the changes, except for those inside mounts and auth methods.
        contents: the changes inside mounts and auth methods.
        declared: the objects that were compared for `plan`.
        live: the server's configuration.
        stored: the ledger as it was read.
        managed: the names that the ledger must list before the first change.
        skipped: the objects that wait because another one is in conflict.
        notes: messages for the operator.
        problems: messages with which the playbook fails at its end.
    """

    plan: Plan
    contents: Contents
    declared: Sequence[DeclaredObject]
    live: Live
    stored: Ledger
    managed: Mapping[str, set[str]]
    skipped: set[Ident]
    notes: list[str]
    problems: list[str]

    @property
    def whole(self) -> Plan:
        """All changes, according to the last comparison."""
        return self.contents.added_to(self.plan)

    @property
    def changes(self) -> bool:
        """Whether a run has anything to write, if only to the ledger."""
        other_names = plans.without_removed(self.managed, self.plan) != self.stored.managed
        return self.whole.changes or other_names or self.contents.fingerprints != self.stored.fingerprints


class Planner:
    """Plans a run. `has_jwt` says whether there is an access token, and apply.Run describes the other arguments."""

    def __init__(
        self,
        server: Server,
        declaration: Declaration,
        *,
        has_jwt: bool,
        access_only: bool,
        lock_out_all_vos: bool,
        test_login: bool,
        keep_secrets: bool,
    ) -> None:
        self.server = server
        self.declaration = declaration
        self.has_jwt = has_jwt
        self.access_only = access_only
        self.lock_out_all_vos = lock_out_all_vos
        self.test_login = test_login
        self.keep_secrets = keep_secrets
        self._misplaced: Mapping[Ident, Place] = {}

    def make(self, *, check_mode: bool) -> Planned:
        """Plan the changes.

        Raises:
            DeclarationError: the run would write an object that is not valid.
            ReconcileError: a guard refuses the plan. In check mode, its reason is a note instead.
            NodeError: the server refused a read or did not respond.
        """
        stored = ledgers.read(self.server)
        dropped = self._dropped_settings(stored)
        live = lives.read(self.server, [*self.declared({}), *dropped], stored.managed["auth"])
        # Until a mount is converted, `config` is the name of a secret, which the generated rules must not open.
        self._misplaced = misplaced(self.declaration.objects, live.content)
        declared = [*self.declared(live.accessors), *(each for each in dropped if _keeps_settings(each.ident, live))]
        budgets.ignore_write_block(live, declared)
        # Stop managing undeclared objects that were deleted manually, so that we never remove a later object that somebody
        # else creates with the same name.
        ledger = (
            stored if self.access_only else replace(stored, managed=plans.without_missing(stored.managed, declared, live))
        )
        vos = [] if self.access_only else self.declaration.vos
        plan = plans.make(declared, live, ledger, vos=vos, remove=self.declaration.remove, partial=self.access_only)
        found = conflicts.find(self.server, plan, live)
        self._validate(plan, live, found)
        objects = [] if self.access_only else self._all_objects(live.accessors)
        contents = Contents(self.server, objects, stored, live, left_out=self._misplaced)
        written = self._written(contents.added_to(plan), live)
        problems = refusals.enforce(refusals.find(self.declaration, written), written)
        notes = self._guard(plan, live, stored, declared, check_mode=check_mode)

        plan, skipped = self._without_conflicts(self._with_removed_content(plan), found, contents, live)
        problems += self._about_conflicts(found)
        guards.refuse_unknown_fields(self.server, plan.steps, live)
        notes += self._require_credentials(plan, check_mode=check_mode)
        if self.keep_secrets and (endangered := backups.endangered(contents.added_to(plan))):
            postponed = self._skip(plan, endangered, plan.upgraded, contents, live)
            plan = plan.without(postponed)
            notes.append(f"Postponed until there is a backup: {', '.join(map(str, sorted(postponed)))}.")

        open_methods = leftovers.open_methods(plan, live)
        plan = replace(plan, kept=[each for each in plan.kept if each not in open_methods])
        field_notes, field_problems = leftovers.undeclared_fields(
            (each for each in declared if each.ident not in skipped), live
        )
        notes += [*field_notes, *self._unknown_removals(live, stored)]
        problems += [*open_methods.values(), *field_problems]
        managed = plans.with_names(ledger.managed, [each.ident for each in declared], vos) | contents.managed()
        return Planned(plan, contents, declared, live, stored, managed, skipped, notes, problems)

    def _dropped_settings(self, ledger: Ledger) -> list[DeclaredObject]:
        """Return the settings that this project has written for a declared auth method, and that are no longer declared."""
        paths = set() if self.access_only else ledger.managed["config"] & set(self.declaration.auth_paths)
        declared = {each.ident for each in self.declaration.objects} | self.declaration.incomplete
        dropped = sorted({Ident("config", path) for path in paths} - declared)
        return [DeclaredObject(ident, {}, exact=True, fields=OTHER_AUTH) for ident in dropped]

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

    def _all_objects(self, accessors: Mapping[str, str]) -> list[DeclaredObject]:
        objects = [each for each in self.declaration.objects if each.ident not in self._misplaced]
        return replace(self.declaration, objects=objects).all_objects(accessors)

    def declared(self, accessors: Mapping[str, str]) -> list[DeclaredObject]:
        """Return the objects that the run compares, except for those inside mounts and auth methods."""
        objects = (each for each in self._all_objects(accessors) if each.ident.kind not in INNER)
        return [each for each in objects if each.access or not self.access_only]

    # --- validation ----------------------------------------------------------------------------------------------------

    def _validate(self, plan: Plan, live: Live, found: Mapping[Ident, list[str]]) -> None:
        """Raise DeclarationError if the inventory has a mistake. `found` has the conflicts."""
        problems = [*guards.impossible_steps(plan, live, found), *guards.misplaced_quotas(self.server, plan, live)]
        problems += guards.missing_types(self.server, plan)
        for step in plan.steps:
            if step.ident.kind == "policy" and step.declared:
                problems += policies.problems(step.ident.name, step.declared.content["policy"])
        if problems:
            raise DeclarationError("\n".join(problems))

    def _guard(
        self, plan: Plan, live: Live, stored: Ledger, declared: Sequence[DeclaredObject], *, check_mode: bool
    ) -> list[str]:
        """Refuse a plan that would lock users out, or give them other folders. In check mode, return the reasons."""
        reasons = [
            guards.change_of_the_user_claim(plan, stored),
            guards.lockout_of_all_users(plan, declared, self.declaration.program_clients),
            "" if self.lock_out_all_vos else guards.lockout_of_all_vos(plan, live, stored),
        ]
        return _enforced(reasons, check_mode=check_mode)

    def _require_credentials(self, plan: Plan, *, check_mode: bool) -> list[str]:
        """Refuse a plan that needs a secret or an access token which this run lacks. In check mode, return the reasons."""
        reasons = [guards.write_without_secret(plan, self.declaration.incomplete)]
        if (critical := self.login_changes(plan)) and not self.has_jwt:
            reasons.append(
                f"This changes the operators' login ({', '.join(str(step.ident) for step in critical)}), which must be "
                "tested with an access token. Set OIDC_ACCESS_TOKEN or a working OIDC_AGENT_ACCOUNT"
                + (" when you apply it." if check_mode else ", and run this again.")
            )
        return _enforced(reasons, check_mode=check_mode)

    def _written(self, plan: Plan, live: Live) -> set[Ident]:
        """Return the objects that the run writes. A conversion counts for the policies whose meaning it changes."""
        objects = self.declared(live.accessors) if plan.upgraded else ()
        texts = {each.ident: without_rights(each.content.get("policy", "")) for each in objects}
        converted = {ident for ident in texts for mount in plan.upgraded if f'"{mount.name}/' in texts[ident]}
        return (refusals.written_by(plan.steps) - self._with_the_same_own_rules(plan, live)) | converted

    def _with_the_same_own_rules(self, plan: Plan, live: Live) -> set[Ident]:
        """Return the policies in which only the generated rules change, as they can with an upgrade."""
        before = {step.ident: step.before["policy"] for step in plan.steps if _changes_only_generated_rules(step)}
        # Compare with the policy's own text, because that could imitate the line before the generated rules.
        own = replace(self.declaration, objects=[each for each in self.declaration.objects if each.ident.kind not in INNER])
        changed = (each for each in own.all_objects(live.accessors) if each.ident in before) if before else ()
        return {each.ident for each in changed if each.content["policy"].strip() == without_rights(before[each.ident])}

    def login_changes(self, plan: Plan) -> list[Step]:
        """Return the changes that could lock operators out."""
        if not self.test_login:
            return []
        watched = login_objects(self.declaration.objects)
        if self.access_only:  # no operator can log in yet, so a change of the policy `default` locks nobody out
            watched -= {DEFAULT}
        return [step for step in plan.steps if step.ident in watched and not _changes_only_generated_rules(step)]

    # --- what a run skips ----------------------------------------------------------------------------------------------

    def _without_conflicts(
        self, plan: Plan, found: Mapping[Ident, list[str]], contents: Contents, live: Live
    ) -> tuple[Plan, set[Ident]]:
        """Return the plan without the objects that are in conflict, and without those that wait. Also return the latter."""
        blocked = {*found, *contents.conflicts}
        stopped = {ident for ident in found if ident.kind in MOUNTED} | set(contents.conflicts.values())
        skipped = self._skip(plan, blocked, stopped, contents, live)
        waiting = (skipped - blocked) | {ident for ident, place in self._misplaced.items() if place.mount in found}
        return replace(plan.without(skipped), adopted=[ident for ident in plan.adopted if ident not in skipped]), waiting

    def _skip(
        self, plan: Plan, blocked: Collection[Ident], stopped: Collection[Ident], contents: Contents, live: Live
    ) -> set[Ident]:
        """Return the objects that wait with some blocked ones, and take them out of the changes inside the mounts."""
        objects = self._all_objects(live.accessors) if blocked else []
        skipped = skipping.find(contents.added_to(plan), blocked, stopped, objects, live)
        contents.skip(skipped)
        return skipped

    def _about_conflicts(self, found: Mapping[Ident, list[str]]) -> list[str]:
        advice = "had another version, so this was skipped. Run this again after the mount's conversion."
        early = [about(each, f"{at.mount} {advice}") for each, at in self._misplaced.items() if at.mount not in found]
        return [*(message for messages in found.values() for message in messages), *early]


def _enforced(reasons: Iterable[str], *, check_mode: bool) -> list[str]:
    """Raise ReconcileError with the first reason that is not empty. In check mode, return all of them."""
    found = list(filter(None, reasons))
    if found and not check_mode:
        raise ReconcileError(found[0])
    return found


def _keeps_settings(config: Ident, live: Live) -> bool:
    """Return whether undeclared settings stay, with only their token fields reset. Those of a jwt method are all reset."""
    return config in live.content and live.content[Ident("auth", config.name)]["type"] not in JWT_TYPES


def _changes_only_generated_rules(step: Step) -> bool:
    """The rules for the key `objects` cannot lock operators out, so they need no login test."""
    is_update = step.ident.kind == "policy" and step.action == "update"
    return is_update and without_rights(step.before["policy"]) == without_rights(step.after["policy"])
