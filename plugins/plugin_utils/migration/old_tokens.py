"""Finds the tokens that old auth methods, roles and tokens have created since the cutover."""

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ...module_utils.programs.migration import uses
from ...module_utils.programs.migration.facts import is_locker
from .clients import Successor

Token = Mapping[str, Any]


def split_for_revocation(
    tokens: Sequence[Token], old: Collection[str], successors: Mapping[str, Successor]
) -> tuple[list[Token], list[Token]]:
    """Return the old tokens to revoke, and those to spare. Pure function.

    Until legacy access is closed, a login without a role gets an old role. Revoking such a token would also revoke its
    lockers. So a token is kept, without its old policies, if its user has a locker and its client is still accepted.

    Args:
        tokens: all tokens, as the server describes them.
        old: ids of the old objects.
        successors: the replacement of each old role, by the old role's name.
    """
    with_lockers = {each.get("entity_id") for each in tokens if is_locker(each)}
    revoked, spared = [], []
    for token in tokens:
        details, role = token.get("meta") or {}, uses.role_of(token["path"], token.get("meta") or {})
        from_old_role = role and uses.SUBJECT in details
        sources = {f"role:{role}", f"token-role:{token.get('role')}", *(f"policy:{name}" for name in token["policies"])}
        sources.add(f"auth:{role.rpartition('/')[0]}")  # also match tokens of an old auth method whose deletion failed
        if not from_old_role and sources.isdisjoint(old):
            continue
        accepted = (
            from_old_role and role in successors and successors[role].accepts(uses.client_of(details), details[uses.SUBJECT])
        )
        if accepted and token.get("entity_id") in with_lockers:
            spared.append(token)
        else:
            revoked.append(token)
    return revoked, spared
