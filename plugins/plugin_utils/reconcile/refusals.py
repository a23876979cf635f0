"""Refuses objects that an earlier release has accepted, without delaying a revocation after the upgrade.

If a run would write such an object, it is refused before any change. If the server already has it unchanged, the run
applies the rest, and fails at its end. Add each new check of a declaration to `find`, or to engines/needs.py
if it needs the server.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping

from ...module_utils.errors import DeclarationError
from ..api.login import OPERATORS_AUTH
from . import policies
from .candidate import OPERATORS_ROLES
from .compare import seconds
from .declare import Declaration
from .engines.paths import KV_CONFIG, places_of
from .fields import JWT_ROLE, OLDER_NAMES
from .objects import LOGINS, DeclaredObject, Ident, about, policies_of
from .plan import COMPARE, Step


def find(declaration: Declaration, written: Collection[Ident] = ()) -> dict[Ident, list[str]]:
    """Return the messages about each refused object. This needs no server.

    Args:
        declaration: the declared configuration.
        written: the objects that a run would write. Of the other policies of VOs, one is checked for each file.
    """
    objects = {each.ident: each for each in declaration.all_objects({})}
    checked = {*declaration.distinct_policies(), *(ident for ident in written if ident.kind == "policy")}
    mounts = {ident: each.content for ident, each in objects.items() if ident.kind == "mount"}
    versioned = [place.mount.name for place in places_of(mounts) if place.type is KV_CONFIG]
    found = {ident: policies.refusals(ident.name, objects[ident].content["policy"], versioned) for ident in checked}
    for ident in (ident for ident in objects if ident.kind in (*LOGINS, "config")):
        messages = (*_lasting_operator_login(objects[ident], objects), *_literal_patterns(objects[ident]))
        found[ident] = [about(ident, each) for each in messages]
    for name in declaration.unclear_vos:
        found[Ident("vo", name)] = [
            f"vo:{name} (vault_config_vos): it has writers, but all its members can write. Add `members: read`, or "
            "`members: write` if you want that."
        ]
    return {ident: found[ident] for ident in sorted(found) if found[ident]}


def written_by(steps: Iterable[Step]) -> set[Ident]:
    """Return the objects that these steps are known to write. A VO counts if one of its roles gets other policies."""
    writes = [step for step in steps if step.declared and step.action != COMPARE]
    roles = (step.ident.name for step in writes if step.ident.kind == "role" and "token_policies" in step.after)
    return {step.ident for step in writes} | {Ident("vo", each.partition("/")[2].removesuffix(".writers")) for each in roles}


def enforce(found: Mapping[Ident, list[str]], written: Collection[Ident]) -> list[str]:
    """Return the messages with which a run fails at its end.

    Raises:
        DeclarationError: the run would write a refused object.
    """
    if refused := [message for ident in found if ident in written for message in found[ident]]:
        raise DeclarationError("\n".join(refused))
    return [
        f"{message} The server already has this, so it does not delay other changes."
        for messages in found.values()
        for message in messages
    ]


def _lasting_operator_login(login: DeclaredObject, objects: Mapping[Ident, DeclaredObject]) -> Iterator[str]:
    """A removal revokes only the tokens of the operators' own roles, so no other token with their policy may last longer."""
    settings = {OLDER_NAMES.get(name, name): value for name, value in login.content.items()}
    for policy in sorted(policies_of(login.content) & set(OPERATORS_ROLES)):
        role = objects.get(Ident("role", f"{OPERATORS_AUTH}/{policy}"))
        limit = role.content.get("token_max_ttl") if role else None
        if _seconds(limit) and not 0 < _seconds(settings.get("token_max_ttl")) <= _seconds(limit):
            yield f"it gives the policy {policy}, and no removal ends its tokens. Set token_max_ttl to {limit} or less."
        if _seconds(settings.get("token_period")):
            yield f"it gives the policy {policy}, and its tokens could be renewed for ever. Remove token_period (or period)."


def _literal_patterns(role: DeclaredObject) -> Iterator[str]:
    if role.fields is not JWT_ROLE:
        return
    if "*" in (subject := role.content.get("bound_subject", "")):
        yield f"bound_subject cannot be a pattern. Write bound_claims: {{sub: {subject!r}}} and bound_claims_type: glob."
    for claim, bound in role.content.get("bound_claims", {}).items():
        if "*" in str(bound) and role.content.get("bound_claims_type") != "glob":
            yield f"it binds {claim} to {bound!r}, but the server compares the * literally. Add bound_claims_type: glob."


def _seconds(duration: object) -> int:
    return int(seconds(str(duration)) or 0)  # the server rounds down, and takes 0 for no limit
