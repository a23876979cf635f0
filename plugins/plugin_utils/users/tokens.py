"""Revokes the tokens of a blocked user, and finds wrapped responses that they may have created.

The server has no list of a user's tokens, so all tokens are looked up. A wrapping token belongs to no entity: it still
works after a block, and only its path shows who may have created it.
"""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import UTC, datetime

from ...module_utils.errors import IncompleteListError, UserError
from ..api import accessors
from ..api.server import Server

USERS = "secrets/users/"


@dataclass(frozen=True)
class Revoked:
    """The result of `revoke_all`.

    Attributes:
        logins: number of revoked tokens of logins.
        lockers: number of revoked lockers.
        wrapped: number of revoked wrapped responses.
        still_open: `path`, `created` and `expires` of each wrapped response that may be the user's, the newest first.
        warnings: about entries that the server cannot read.
    """

    logins: int
    lockers: int
    wrapped: int
    still_open: list[dict[str, str]]
    warnings: list[str]


def folders_of(subject: str) -> tuple[str, ...]:
    """Return the paths of a user's folders.

    The older layout, `secrets/<subject>/`, is included only if the subject contains `@`. Any other name there may be a
    folder that does not belong to a user.
    """
    return (f"{USERS}{subject}/", *([f"secrets/{subject}/"] if "@" in subject else []))


def revoke_all(server: Server, subject: str, entities: Collection[str], *, all_wrapped: bool) -> Revoked:
    """Revoke the tokens of these entities and the wrapped responses from the user's folder, and verify that.

    Args:
        server: the API, with `accessors.POLICY`.
        subject: the user.
        entities: ids of all entities that the user has had.
        all_wrapped: also revoke the wrapped responses that only may be the user's, such as those from folders of VOs.

    Raises:
        UserError: a token is still valid.
        IncompleteListError: the server did not list all tokens.
    """
    try:
        listing = accessors.look_up_all(server)
    except IncompleteListError as error:
        message = f"{subject} is blocked in the cluster, but the search for their tokens failed, and the run stops here."
        raise IncompleteListError(error.node, f"{message} {error}") from None
    tokens, own, doubtful = [], [], []
    for token in listing.tokens:
        if token["policies"] != ["response-wrapping"]:
            if token.get("entity_id") in entities:
                tokens.append(token)
        elif token["path"].startswith(folders_of(subject)) or token.get("entity_id") in entities:
            own.append(token)
        elif not (token["path"].startswith(USERS) or token.get("entity_id")):
            doubtful.append(token)
    if all_wrapped:
        own, doubtful = [*own, *doubtful], []
    if left := len(accessors.revoke(server, [each["accessor"] for each in (*tokens, *own)])):
        raise UserError(f"{subject} is blocked, but {left} of the tokens could not be revoked. Run this again.")
    lockers = sum(each["path"].startswith("auth/token/") for each in tokens)
    doubtful.sort(key=lambda each: each["creation_time"], reverse=True)
    still_open = [
        {
            "path": each["path"],
            "created": _time(each["creation_time"]),
            "expires": _time(each["creation_time"] + each["creation_ttl"]),
        }
        for each in doubtful
    ]
    return Revoked(len(tokens) - lockers, lockers, len(own), still_open, listing.warnings)


def _time(seconds: float) -> str:
    return f"{datetime.fromtimestamp(seconds, UTC):%Y-%m-%d %H:%M:%S}"
