"""Revokes the tokens of a blocked person, and finds wrapped answers that they may have made.

The server has no list of a person's tokens, so all tokens are looked up. A wrapping token belongs to no entity: it opens its
answer also after a block, and only its path tells whose it can be.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

from ..client.server import Server
from ..errors import RefusedError, UserError

RIGHTS = """
path "auth/token/accessors/*" { capabilities = ["list", "sudo"] }
path "auth/token/lookup-accessor" { capabilities = ["update"] }
path "auth/token/revoke-accessor" { capabilities = ["update"] }
"""
USERS = "secrets/users/"

Token = Mapping[str, Any]


@dataclass(frozen=True)
class Ended:
    """The result of `end`.

    Attributes:
        logins: number of revoked tokens of logins.
        lockers: number of revoked lockers.
        wrapped: number of revoked wrapped answers.
        still_open: `path`, `created` and `expires` of each wrapped answer that may be the person's, the newest first.
    """

    logins: int
    lockers: int
    wrapped: int
    still_open: list[dict[str, str]]


def folders_of(subject: str) -> tuple[str, ...]:
    """Return a person's folder, and that of EGI's older layout. Only a name with @ is certain to be a person's there."""
    return (f"{USERS}{subject}/", *([f"secrets/{subject}/"] if "@" in subject else []))


def end(server: Server, subject: str, entities: Collection[str], *, all_wrapped: bool) -> Ended:
    """Revoke the tokens of these entities, and the wrapped answers from the person's own folder. Verify that they are gone.

    Args:
        server: the API, with `RIGHTS`.
        subject: the person.
        entities: ids of all entities that the person has had.
        all_wrapped: also revoke the wrapped answers that only may be the person's, such as those from folders of VOs.

    Raises:
        UserError: a token is still valid.
    """
    found = [each for each in server.each(server.names("auth/token/accessors"), lambda each: _look_up(server, each)) if each]
    wrapped = [each for each in found if each["policies"] == ["response-wrapping"]]
    own = [each for each in wrapped if each["path"].startswith(folders_of(subject)) or each.get("entity_id") in entities]
    doubtful = [each for each in wrapped if not (each["path"].startswith(USERS) or each.get("entity_id") or each in own)]
    if all_wrapped:
        own, doubtful = [*own, *doubtful], []
    tokens = [each for each in found if each.get("entity_id") in entities and each not in own]
    accessors = [each["accessor"] for each in (*tokens, *own)]
    server.each(accessors, lambda each: _ask(server, "revoke-accessor", each))
    if left := sum(map(bool, server.each(accessors, lambda each: _look_up(server, each)))):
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
    return Ended(len(tokens) - lockers, lockers, len(own), still_open)


def _look_up(server: Server, accessor: str) -> Token:
    return _ask(server, "lookup-accessor", accessor).get("data") or {}


def _ask(server: Server, what: str, accessor: str) -> dict[str, Any]:
    """Return the answer; empty if the token has ended meanwhile."""
    try:
        return server.write(f"auth/token/{what}", {"accessor": accessor})
    except RefusedError as error:
        if not any(words in " ".join(error.reasons) for words in ("invalid accessor", "not found", "bad token")):
            raise
        return {}


def _time(seconds: float) -> str:
    return f"{datetime.fromtimestamp(seconds, UTC):%Y-%m-%d %H:%M:%S}"
