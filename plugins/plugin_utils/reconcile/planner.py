"""Compares the server with a declaration. Refuses a plan that is wrong, and takes out the changes that must wait."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from ...module_utils.errors import DeclarationError, ReconcileError
from ..api.server import Server
from . import backups, budgets, conflicts, guards, leftovers, policies, refusals, waiting
from . import ledger as ledgers
from . import live as lives
from . import plan as plans
from .candidate import DEFAULT, login_objects
from .declare import Declaration
from .engines.contents import Comparison, Contents
from .engines.paths import Place, misplaced, without_rights
from .fields import JWT_TYPES, OTHER_AUTH
from .ledger import Ledger
from .live import Live
from .objects import INNER, MOUNTED, DeclaredObject, Ident, about, api_path
from .plan import Plan, Reason, Step, Why

_FETCHED_URL_FIELDS = ("oidc_discovery_url", "jwks_url", "jwks_pairs")  # the server connects to these when they are written


@dataclass(frozen=True, kw_only=True)
class Options:
    """How a run differs from an ordinary one.

    Attributes:
        access_only: write only what operators need to log in, and remove nothing.
        lock_out_all_vos: allow a plan that removes a login of each VO.
        isolated: the server cannot reach the identity provider, so skip the provider's settings and the login test.
        test_login: test a change of the operators' login on a copy first. A temporary server does not need that.
        backup_first: if the plan destroys secrets, change nothing, so that the caller can take a backup and run again.
        keep_secrets: that backup has failed, so destroy no secret.
        after_restore: the data may lack a key that was in use, so generate none.
    """

    access_only: bool
    lock_out_all_vos: bool = False
    isolated: bool = False
    test_login: bool = True
    backup_first: bool = False
    keep_secrets: bool = False
    after_restore: bool = False


@dataclass(frozen=True)
class Planned:
    """What a run has read, and what it will do.

    Attributes:
        plan: the changes.
        declaration: the declaration without the objects whose mount has another type or version.
        contents: the objects inside mounts and auth methods.
        found: what the server has of these.
        live: the server's configuration.
        stored: the ledger as it was read.
        managed: the names that the ledger must list before the first change.
        critical: the changed objects that could lock operators out.
        notes: messages for the operator.
        problems: messages with which the playbook fails at its end, besides those about unwritten objects.
    """

    plan: Plan
    declaration: Declaration
    contents: Contents
    found: Comparison
    live: Live
    stored: Ledger
    managed: Mapping[str, set[str]]
    critical: set[Ident]
    notes: list[str]
    problems: list[str]

    @property
    def changes(self) -> bool:
        """Whether a run has anything to write, if only to the ledger."""
        other_names = plans.without_removed(self.managed, self.plan) != self.stored.managed
        return bool(self.plan.steps or other_names or self.found.fingerprints.keys() - self.stored.fingerprints.keys())


def make(server: Server, given: Declaration, options: Options, *, has_jwt: bool, check_mode: bool) -> Planned:
    """Plan the changes. `has_jwt` says whether there is an access token.

    Raises:
        DeclarationError: the run would write an object that is not valid.
        ReconcileError: a guard refuses the plan. In check mode, its reason is a note instead.
        NodeError: the server refused a read or did not respond.
    """
    partial, stored = options.access_only, ledgers.read(server)
    dropped = [] if partial else _dropped_settings(given, stored)
    live = lives.read(server, [*_compared(given.all_objects({}), options), *dropped], stored.managed["auth"])
    # Until a mount is converted, `config` is the name of a secret, which the generated rules must not open.
    left_out = misplaced(given.objects, live.content)
    declaration = replace(given, objects=[each for each in given.objects if each.ident not in left_out])
    objects = declaration.all_objects(live.accessors)
    declared = [*_compared(objects, options), *(each for each in dropped if _keeps_settings(each.ident, live))]
    budgets.ignore_write_block(live, declared)
    # Stop managing undeclared objects that were deleted manually, so that we never remove a later object that somebody
    # else creates with the same name.
    ledger = stored if partial else replace(stored, managed=plans.without_missing(stored.managed, declared, live))
    plan = plans.make(declared, live, ledger, vos=given.vos, remove=given.remove, partial=partial)

    in_conflict = conflicts.find(server, plan, live)
    _validate(server, plan, live, in_conflict)
    contents = Contents([] if partial else objects, stored, left_out)
    found = contents.compare_first(server, live, check_mode=check_mode)
    live.content |= found.live.content
    plan = _with_removed_content(server, plan).merged(found.plan).without(in_conflict)
    written = _written(declaration, objects, plan, live)
    problems = refusals.enforce(refusals.find(given, written) | found.refused, written)
    reasons = [
        guards.change_of_the_user_claim(plan, stored),
        guards.lockout_of_all_users(plan, declared, given.program_clients),
        "" if options.lock_out_all_vos else guards.lockout_of_all_vos(plan, live, stored),
    ]
    notes = _enforced(reasons, check_mode=check_mode)

    if options.keep_secrets:
        plan = plan.without(dict.fromkeys(backups.endangered(plan), Reason(Why.NO_BACKUP)))
    plan = waiting.only_revocations(plan, live) if plan.waits else plan
    plan = plan.without({} if partial else _in_a_later_run(left_out, plan))
    plan = plan.without(_of_new_keys(plan, contents.places) if options.after_restore else {})
    guards.refuse_unknown_fields(server, plan, live)
    critical = _login_changes(given, plan, options)
    reasons = [guards.write_without_secret(plan, given.incomplete), "" if has_jwt else guards.untested_login(critical)]
    notes += _enforced(reasons, check_mode=check_mode)
    fetching = (each.ident for each in declared if any(map(each.content.get, _FETCHED_URL_FIELDS)))
    plan = plan.without(dict.fromkeys(fetching if options.isolated else (), Reason(Why.ISOLATED)))

    open_methods = leftovers.open_methods(plan, live)
    plan = replace(plan, kept=[each for each in plan.kept if each not in open_methods])
    applied = [each for each in declared if each.ident not in plan.unwritten]
    field_notes, field_problems = leftovers.undeclared_fields(applied, live)
    notes += [*field_notes, *_unknown_removals(given, live, stored), *contents.notes(found, live, plan.removed)]
    problems += [*open_methods.values(), *field_problems]
    managed = plans.with_names(ledger.managed, [each.ident for each in applied], () if partial or plan.waits else given.vos)
    managed |= contents.managed(found, plan)
    return Planned(plan, declaration, contents, found, live, stored, managed, critical, notes, problems)


def _compared(objects: Iterable[DeclaredObject], options: Options) -> list[DeclaredObject]:
    """Return the objects that the run compares, except for those inside mounts and auth methods."""
    return [each for each in objects if each.ident.kind not in INNER and (each.access or not options.access_only)]


def _dropped_settings(declaration: Declaration, ledger: Ledger) -> list[DeclaredObject]:
    """Return the settings that this project has written for a declared auth method, and that are no longer declared."""
    paths = ledger.managed["config"] & set(declaration.auth_paths)
    declared = {each.ident for each in declaration.objects} | declaration.incomplete
    dropped = sorted({Ident("config", path) for path in paths} - declared)
    return [DeclaredObject(ident, {}, exact=True, fields=OTHER_AUTH) for ident in dropped]


def _keeps_settings(config: Ident, live: Live) -> bool:
    """Return whether undeclared settings stay, with only their token fields reset. Those of a jwt method are all reset."""
    return config in live.content and live.content[Ident("auth", config.name)]["type"] not in JWT_TYPES


def _unknown_removals(declaration: Declaration, live: Live, ledger: Ledger) -> list[str]:
    existing = {str(ident) for ident in live.present} | {f"vo:{name}" for name in ledger.managed[ledgers.VOS]}
    return [
        f"vault_config_remove contains {name}, which does not exist. Remove it from the list."
        for name in sorted(declaration.remove - existing)
    ]


def _with_removed_content(server: Server, plan: Plan) -> Plan:
    """Return the plan with the content of removed objects, for the diff."""
    removals = [step for step in plan.steps if step.action == "remove" and step.ident.kind not in (*MOUNTED, "vo")]
    found = server.each(removals, lambda step: server.read(api_path(step.ident)) or {})
    contents = {step.ident: content for step, content in zip(removals, found, strict=True)}
    return replace(plan, steps=[replace(step, before=contents.get(step.ident, step.before)) for step in plan.steps])


def _in_a_later_run(left_out: Mapping[Ident, Place], plan: Plan) -> dict[Ident, Reason]:
    """Return the reasons for the objects whose mount has another type or version."""
    advice = "had another version, so this was skipped. Run this again after the mount's conversion."
    return {
        ident: Reason(Why.WAITS) if plan.waits else Reason(Why.SKIPPED, about(ident, f"{place.mount} {advice}"))
        for ident, place in left_out.items()
    }


def _of_new_keys(plan: Plan, places: Mapping[Ident, Place]) -> dict[Ident, Reason]:
    """Return the reasons not to generate keys after a restore, and not to write the other objects of their mounts."""
    reasons = {ident: Reason(Why.SKIPPED, guards.key_after_restore(ident)) for ident in plan.new_keys}
    mounts = {places[ident].mount: ident for ident in reasons}
    for step in plan.steps:
        if step.ident in places and (key := mounts.get(places[step.ident].mount)):
            reasons.setdefault(step.ident, Reason(Why.SKIPPED, f"{step.ident} waits for {key}."))
    return reasons


def _validate(server: Server, plan: Plan, live: Live, in_conflict: Mapping[Ident, Reason]) -> None:
    """Raise DeclarationError if the inventory has a mistake."""
    problems = [*guards.impossible_steps(plan, live, in_conflict), *guards.misplaced_quotas(server, plan, live)]
    problems += guards.missing_types(server, plan)
    for step in plan.steps:
        if step.ident.kind == "policy" and step.declared:
            problems += policies.problems(step.ident.name, step.declared.content["policy"])
    if problems:
        raise DeclarationError("\n".join(problems))


def _enforced(reasons: Iterable[str], *, check_mode: bool) -> list[str]:
    """Raise ReconcileError with the first reason that is not empty. In check mode, return all of them."""
    found = list(filter(None, reasons))
    if found and not check_mode:
        raise ReconcileError(found[0])
    return found


def _written(declaration: Declaration, objects: Sequence[DeclaredObject], plan: Plan, live: Live) -> set[Ident]:
    """Return the objects that the run writes. A conversion counts for the policies whose meaning it changes."""
    texts = {each.ident: without_rights(each.content.get("policy", "")) for each in objects if plan.upgraded}
    converted = {ident for ident in texts for mount in plan.upgraded if f'"{mount.name}/' in texts[ident]}
    # A policy does not count if only its generated rules change, as they can with an upgrade. Compare with its own text,
    # because that could imitate the line before the generated rules.
    before = {step.ident: step.before["policy"] for step in plan.steps if _changes_only_generated_rules(step)}
    own = replace(declaration, objects=[each for each in declaration.objects if each.ident.kind not in INNER])
    changed = (each for each in own.all_objects(live.accessors) if each.ident in before) if before else ()
    same = {each.ident for each in changed if each.content["policy"].strip() == without_rights(before[each.ident])}
    return (refusals.written_by(plan.steps) - same) | converted


def _login_changes(declaration: Declaration, plan: Plan, options: Options) -> set[Ident]:
    """Return the changed objects that could lock operators out."""
    if options.isolated or not options.test_login:
        return set()
    # Before any operator can log in, a change of the policy `default` locks nobody out.
    watched = login_objects(declaration.objects) - ({DEFAULT} if options.access_only else set())
    return {step.ident for step in plan.steps if step.ident in watched and not _changes_only_generated_rules(step)}


def _changes_only_generated_rules(step: Step) -> bool:
    """The rules for the key `objects` cannot lock operators out, so they need no login test."""
    is_update = step.ident.kind == "policy" and step.action == "update"
    return is_update and without_rights(step.before["policy"]) == without_rights(step.after["policy"])
