"""Computes who gains or loses access when a plan is applied. Pure functions."""

import math
import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from functools import cache
from itertools import product
from typing import Any

from ...module_utils.errors import DeclarationError
from ..api.login import CLIENT_CLAIMS, OPERATORS_AUTH
from . import approles, compare, policies
from .candidate import OPERATORS_ROLES
from .engines import certificates
from .objects import LOGINS, DeclaredObject, Ident, policies_of
from .operator_clients import listed
from .plan import COMPARE, Plan, Step

Objects = Mapping[Ident, Mapping[str, Any]]
Texts = set[tuple[str, str]]  # name and text of policies

DENY = "deny"
EVERY_TOKEN = "every token and locker"  # noqa: S105
ROLES_OF_OPERATORS = tuple(Ident("role", f"{OPERATORS_AUTH}/{name}") for name in OPERATORS_ROLES)
_CHECK_IN_AUTH_PATHS = ("jwt", "oidc", "vo")  # a subject is the same user at each of these auth methods
_USERS_ROLE = Ident("role", "jwt/personal")
_SUBJECT_TEMPLATE_RE = re.compile(r"\{\{identity\.entity\.aliases\.[^{}/]*\.name\}\}")
# Matches the policy template that restricts a path to one service account's group. See programs.py.
_GROUP_TEMPLATE_RE = re.compile(r"\{\{identity\.groups\.names\.([^.}]+)\.metadata\.(folder|auth)\}\}")
_GROUP_METADATA = {"folder": "vos", "auth": approles.AUTH}
_DEFAULT_TOKEN_TTL = 768 * 3600  # seconds; the lifetime of a token if its role sets none
_MAX_LISTED = 4  # maximum number of roles or policies in a message
_REVOKE_ADVICE = (
    "To revoke a user's tokens now, run egi.secrets.operate.block_user, and then egi.secrets.operate.unblock_user. For a "
    "program or a whole VO, see docs/security.md#when-a-permission-is-removed."
)


@dataclass(frozen=True)
class Change:
    """Capabilities that a user or group gains or loses on some paths, and the policies that grant them.

    With the capability `DENY`, a gain is a deny rule that is removed, and a loss is a new one.
    """

    who: str
    gains: bool
    capabilities: tuple[str, ...]
    paths: list[str]
    policies: list[str]


@dataclass(frozen=True)
class OperatorChange:
    """A user who becomes an operator, or is no longer one. `claim` is the claim that contains their subject."""

    claim: str
    subject: str
    gains: bool

    def explains(self, change: Change) -> bool:
        """Return whether a change of access only lists the permissions of this operator."""
        same = (change.who, change.gains) == (f"{self.claim} = {self.subject}", self.gains)
        return same and set(change.policies) <= set(OPERATORS_ROLES)  # each role has a policy of the same name


def operator_changes(declared: Iterable[DeclaredObject], plan: Plan) -> list[OperatorChange]:
    """Return who becomes an operator, and then who is no longer one."""
    old, new = map(_operators, _objects_before_and_after(declared, plan))
    return [OperatorChange(*each, gains=each in new) for each in (*sorted(new - old), *sorted(old - new))]


def operator_names(declared: Iterable[DeclaredObject], people: Mapping[str, str]) -> dict[str, str]:
    """Return `Change.who` → name of each declared operator. `people` maps their subjects to their names.

    The same value in another claim, or at another provider, is another user, and gets no name.
    """
    operators = _operators({item.ident: item.content for item in declared})
    return {f"{claim} = {subject}": people[subject] for claim, subject in operators if people.get(subject)}


def _operators(objects: Objects) -> set[tuple[str, str]]:
    """Return the claim and the subject of each user whom one of the operators' roles names."""
    roles = [objects.get(ident, {}) for ident in ROLES_OF_OPERATORS]
    return {(role["user_claim"], subject) for role in roles for subject in subjects_of(role)}


def subjects_of(role: Mapping[str, Any]) -> list[str]:
    """Return the subjects that a role names."""
    return listed((role.get("bound_claims") or {}).get(role.get("user_claim")))


def without_operators(declared: Iterable[DeclaredObject], subjects: Collection[str]) -> list[DeclaredObject]:
    """Return the declared objects, with some subjects taken out of the operators' roles."""

    def without(role: Mapping[str, Any]) -> Mapping[str, Any]:
        others = [each for each in subjects_of(role) if each not in subjects]
        return {**role, "bound_claims": {**role["bound_claims"], role["user_claim"]: others}}

    return [replace(each, content=without(each.content)) if each.ident in ROLES_OF_OPERATORS else each for each in declared]


def removes_an_operator(plan: Plan) -> bool:
    """Return whether one of the operators' roles stops accepting a subject."""
    steps = (step for step in plan.steps if step.ident in ROLES_OF_OPERATORS)
    return any(step.declared and step.declared.content["user_claim"] in _narrowed_claims(step) for step in steps)


def changes(declared: Iterable[DeclaredObject], plan: Plan) -> list[Change]:
    """Return the changes of access, gains first."""
    before, after = _objects_before_and_after(declared, plan)
    (old, old_baseline), (new, new_baseline) = _policies_by_holder(before), _policies_by_holder(after)
    found = []
    for who in sorted(who for who in {*old, *new} if old[who] != new[who]):
        had, has = _permissions(old[who], old_baseline[who]), _permissions(new[who], new_baseline[who])
        for rules, others, is_new in ((has, had, True), (had, has, False)):
            differing = {rule: name for rule, name in rules.items() if rule not in others}
            found += _grouped(who, {rule: name for rule, name in differing.items() if rule[1] != DENY}, gains=is_new)
            found += _grouped(who, {rule: name for rule, name in differing.items() if rule[1] == DENY}, gains=not is_new)
    return sorted(found, key=lambda change: not change.gains)


def lingering_permissions(declared: Iterable[DeclaredObject], plan: Plan) -> list[str]:
    """Return messages about permissions that a plan removes from a role, but that its existing tokens keep.

    A token keeps the names of the policies that it got at the login. Only changes of a policy or a group apply at once.
    """
    before, after = _objects_before_and_after(declared, plan)
    removed = plan.removed
    closed = removed | {step.ident for step in plan.steps if step.ident.kind in LOGINS and _accepts_fewer(step)}
    found: dict[float, dict[str, set[str]]] = defaultdict(dict)  # seconds → role → policies
    for role, step in ((step.ident, step) for step in plan.steps if step.ident.kind in LOGINS):
        # Removing an auth method revokes all its tokens, so no permissions linger.
        if Ident("auth", role.name.partition("/")[0]) in removed:
            continue
        old, new = before[role], after.get(role, {})
        if role in ROLES_OF_OPERATORS and _narrowed_claims(step) == {new.get("user_claim")}:
            closed.discard(role)  # operator_tokens.py revokes these tokens
        lost = policies_of(old) - (set() if role in closed else policies_of(new))
        # Ordinary users keep access to their personal folder in any case, so do not report those policies.
        if any(is_user for _, is_user in _describe_logins(role, old)):
            lost -= {*policies_of(after.get(_USERS_ROLE, {})), "personal-vo"}
        if kept := {name for name in lost if Ident("policy", name) not in removed}:
            found[max(_lifetime(each, before) for each in (old, new) if each)][role.name] = kept
    notes = [
        f"Existing logins with the role {_short_list(roles)} keep the policy {_short_list(set().union(*roles.values()))} "
        f"{_duration_text(seconds)}."
        for seconds, roles in sorted(found.items())
    ]
    return ([*notes, _REVOKE_ADVICE] if notes else []) + approles.notes_for_plan(before, after)


def _objects_before_and_after(declared: Iterable[DeclaredObject], plan: Plan) -> tuple[Objects, Objects]:
    """Return the objects before and after a plan."""
    after = {each.ident: each.content for each in declared}
    before = dict(after)
    for step in plan.steps:
        before[step.ident] = {} if step.action in ("create", COMPARE) else {**after.get(step.ident, {}), **step.before}
        if step.ident in plan.unwritten:  # a role that only loses users
            after[step.ident] = step.declared.content if step.declared else {}
            before[step.ident] = {**after[step.ident], **step.before}
    return before, after


def _lifetime(role: Mapping[str, Any], objects: Objects) -> float:
    """Return for how many seconds a token of a role can be valid, with renewals if one of its policies allows them."""
    ttl, longest, limit, period = (
        compare.seconds(str(role.get(f"token_{name}") or 0)) for name in ("ttl", "max_ttl", "explicit_max_ttl", "period")
    )
    texts = {name: objects.get(Ident("policy", name), {}).get("policy", "") for name in {"default", *policies_of(role)}}
    paths = [path.partition(" (")[0].replace("+", "*") for each in texts.items() for path, _ in _parse_policy(*each)]
    if any(fnmatchcase("auth/token/renew-self", path) for path in paths):
        seconds = math.inf if period else longest or _DEFAULT_TOKEN_TTL
    else:
        seconds = period or ttl or longest or _DEFAULT_TOKEN_TTL
    return min(seconds, limit or math.inf)


def _duration_text(seconds: float) -> str:
    if math.isinf(seconds):
        return "for as long as they are renewed"
    return f"for up to {math.ceil(seconds / 60)} min" if seconds % 3600 else f"for up to {seconds / 3600:.0f} h"


def _short_list(names: Iterable[str]) -> str:
    ordered = sorted(names)
    return ", ".join(ordered[:_MAX_LISTED]) + (f" and {len(ordered) - _MAX_LISTED} more" if ordered[_MAX_LISTED:] else "")


def _accepts_fewer(step: Step) -> bool:
    if step.ident.kind == "certs":
        return step.action == "update" and certificates.accepts_fewer(step.before, step.after)
    return bool(_narrowed_claims(step))


def _narrowed_claims(step: Step) -> set[str]:
    """Return the claims of which a changed role accepts fewer values."""
    old, new = (fields.get("bound_claims") or {} for fields in (step.before, step.after))
    return {
        claim
        for claim, accepted in new.items()
        if step.action == "update" and (claim not in old or set(listed(old[claim])) - set(listed(accepted)))
    }


def _policies_by_holder(objects: Objects) -> tuple[dict[str, Texts], dict[str, Texts]]:
    """Return the policies of each user or group, and the baseline policies that VO members have as ordinary users."""

    def texts(content: Mapping[str, Any]) -> Texts:
        return {(name, objects.get(Ident("policy", name), {}).get("policy", "")) for name in policies_of(content)}

    held: dict[str, Texts] = defaultdict(set, {EVERY_TOKEN: texts({"policies": ["default"]})})
    baseline: dict[str, Texts] = defaultdict(set)
    claims = {
        ident.name.partition("/")[0]: each["groups_claim"] for ident, each in objects.items() if each.get("groups_claim")
    }
    members = {ident.name: _describe_group_members(each, claims) for ident, each in objects.items() if each.get("alias")}
    for name, who in members.items():
        held[who] |= texts(objects[Ident("group", name)])
    for ident, content in objects.items():
        for who, is_user in _describe_logins(ident, content) if ident.kind in LOGINS else ():
            if is_user:
                baseline[who] = texts(objects.get(_USERS_ROLE, {}))
            for name, text in texts(content):
                groups = [group for group, _ in _GROUP_TEMPLATE_RE.findall(text)]
                if (
                    len(set(groups)) == 1
                    and groups[0] in members
                    and all(_GROUP_TEMPLATE_RE.search(path) for path, _ in _parse_policy(name, text))
                ):
                    held[members[groups[0]]].add((name, _GROUP_TEMPLATE_RE.sub(lambda key: _GROUP_METADATA[key[2]], text)))
                    for _, role in approles.granted([name]):  # the account also gets all that its AppRole may do
                        held[members[groups[0]]] |= texts(objects.get(role, {}))
                else:
                    held[who].add((name, text))
    return held, baseline


def _describe_group_members(group: Mapping[str, Any], claims: Mapping[str, str]) -> str:
    auth, alias = group.get("auth", ""), group["alias"]
    if isinstance(alias, Mapping):  # a group that is being removed comes from the server, where `alias` is an object
        auth, alias = alias.get("mount_path", "").removeprefix("auth/").rstrip("/"), alias["name"]
    return _with_auth_method(auth, f"{claims.get(auth, 'group')} = {alias}")


def _describe_logins(ident: Ident, role: Mapping[str, Any]) -> Iterator[tuple[str, bool]]:
    """Yield who can log in with a role or a certificate, and whether they are some of the ordinary users, such as a VO."""
    name, auth = ident.name, ident.auth
    if ident.kind == "certs":
        yield f"{certificates.holders(role)} at auth/{auth}", False
        return
    claims = {
        claim: listed(bound) for claim, bound in (role.get("bound_claims") or {}).items() if claim not in CLIENT_CLAIMS
    }
    subjects = claims.get(role.get("user_claim", ""), ())
    some_users = auth in _CHECK_IN_AUTH_PATHS and len(claims) > 1 and any("*" in each for each in subjects)
    if some_users:
        del claims[role["user_claim"]]
    if auth not in _CHECK_IN_AUTH_PATHS:
        claims = {claim: [" or ".join(sorted(values))] for claim, values in claims.items()}
    for conditions in product(*([f"{claim} = {value}" for value in values] for claim, values in sorted(claims.items()))):
        yield (
            _with_auth_method(auth, " and ".join(conditions)) if conditions else f"whoever logs in with the role {name}",
            some_users,
        )


def _with_auth_method(auth: str, who: str) -> str:
    return who if auth in _CHECK_IN_AUTH_PATHS else f"{who} at auth/{auth}"


def _permissions(texts: Texts, baseline: Texts) -> dict[tuple[str, str], str]:
    """Return (path, capability) → a policy that gives it."""
    already_granted = {permission for each in baseline for permission in _parse_policy(*each)}
    return {permission: name for name, text in sorted(texts) for permission in _parse_policy(name, text) - already_granted}


@cache
def _parse_policy(name: str, text: str) -> set[tuple[str, str]]:
    try:
        found = {(_SUBJECT_TEMPLATE_RE.sub("<own ID>", path), each) for path, each in policies.capabilities(name, text)}
    except DeclarationError:  # the server has it in a syntax that we refuse
        found = set()
    return found or {(f"the paths of the policy {name}", "unknown permissions")}


def _grouped(who: str, permissions: Mapping[tuple[str, str], str], *, gains: bool) -> list[Change]:
    """Return one change for all paths with the same capabilities."""
    paths: dict[tuple[str, ...], list[str]] = defaultdict(list)
    for path in sorted({path for path, _ in permissions}):
        paths[tuple(sorted(capability for at, capability in permissions if at == path))].append(path)
    return [
        Change(
            who,
            gains,
            capabilities,
            group_paths,
            sorted({name for (path, _), name in permissions.items() if path in group_paths}),
        )
        for capabilities, group_paths in paths.items()
    ]
