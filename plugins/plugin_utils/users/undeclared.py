"""Finds the permissions and the blocks that are on the server, but not in the inventory."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from ...module_utils.errors import RefusedError
from ..api.server import FORBIDDEN, Server
from ..reconcile import grants
from ..reconcile.configuration import Outcome
from . import blocks


@dataclass(frozen=True)
class UndeclaredAccess:
    """What was found. All but `blocked` are messages for the operator.

    Attributes:
        grants: the permissions.
        blocked: the blocked users, as `blocks.describe` returns them.
        open_blocks: the blocked users who can still log in.
        not_compared: what was not read, and why.
    """

    grants: Sequence[str] = ()
    blocked: Sequence[Mapping[str, str]] = ()
    open_blocks: Sequence[str] = ()
    not_compared: Sequence[str] = ()


def find(server: Server, outcome: Outcome, accepted: Collection[str], most_entities: int) -> UndeclaredAccess:
    """Search entities, groups, aliases, token roles and auth methods.

    Args:
        server: the API, with an operator's login.
        outcome: of the comparison with the inventory.
        accepted: the IDs of objects that are not reported.
        most_entities: if the server has more, their policies are not read. If 0, there is no limit.
    """
    not_compared = []
    try:
        listed = blocks.all_entities(server)
        ids = list(listed)
        if most_entities and len(ids) > most_entities:
            # Policies require one request per entity. Above the limit, read only the entities that block a user or have
            # several aliases, which the listing already shows.
            ids = [
                key
                for key, entity in listed.items()
                if entity["name"].startswith(blocks.PREFIX) or (entity.get("aliases") or [])[1:]
            ]
            not_compared.append(
                f"The policies of {len(listed)} entities were not compared. egi.secrets.operate.show_drift does that."
            )
        read = zip(ids, server.each(ids, lambda key: server.read(f"identity/entity/id/{key}")), strict=True)
        entities = {key: entity for key, entity in read if entity}
        found = grants.find(server, outcome.declaration.all_objects({}), entities, outcome.result.plan.removed)
    except RefusedError as error:
        if error.status != FORBIDDEN:
            raise
        refusal = f"Permissions outside the inventory were not checked. {error} egi.secrets.site updates the policy."
        return UndeclaredAccess(not_compared=[*not_compared, refusal])
    blocked, open_blocks = blocks.describe(entities, listed, blocks.logins(server))
    reported = [str(grant) for grant in found if grant.ident not in accepted]
    return UndeclaredAccess(reported, blocked, open_blocks, not_compared)
