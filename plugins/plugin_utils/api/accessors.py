"""Looks up and revokes tokens by their accessors. One bad entry does not stop the work on the others.

Any user can create such an entry. If the server fails to wrap a response, it keeps listing the accessor of a token that does
not exist, and answers its look-up with `permission denied`.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils.errors import RefusedError
from .server import Server
from .transport import Secret

POLICY = """
path "auth/token/accessors/*" { capabilities = ["list", "sudo"] }
path "auth/token/lookup-accessor" { capabilities = ["update"] }
path "auth/token/revoke-accessor" { capabilities = ["update"] }
"""
_INVALID_TOKEN_ERRORS = ("invalid accessor", "not found", "bad token")
_SHOWN = 3


@dataclass(frozen=True)
class Listing:
    """All tokens of a server. `unreadable` has the server's error for each accessor that it cannot look up."""

    tokens: list[dict[str, Any]]
    unreadable: dict[str, RefusedError]

    @property
    def warnings(self) -> list[str]:
        """A message about the unreadable entries, if there are any."""
        if not self.unreadable:
            return []
        shown = ", ".join(f"{name} (HTTP {error.status})" for name, error in list(self.unreadable.items())[:_SHOWN])
        return [
            f"WARNING: token entries that the server cannot read were skipped: {len(self.unreadable)}, such as {shown}. "
            "See docs/runbooks/block-user.md#troubleshooting."
        ]


def look_up_all(server: Server, token: Secret | None = None) -> Listing:
    """Look up every token.

    Args:
        server: the API.
        token: the token for these requests. The default is the token of `server`.

    Raises:
        RefusedError: the login may not look up tokens, or is no longer valid.
        IncompleteListError: the server did not list all tokens.
    """
    responses, refused = server.try_each(
        _list_accessors(server, token), lambda each: _accessor_request(server, "lookup", each, token)
    )
    if refused and not any(responses):  # every lookup failed, including that of our own token, so the login is at fault
        raise next(iter(refused.values()))
    # An invalid login token also causes `permission denied`. List the accessors again, which raises in that case.
    unreadable = {each: refused[each] for each in _list_accessors(server, token) if each in refused} if refused else {}
    return Listing(list(filter(None, responses)), unreadable)


def revoke(server: Server, accessors: Sequence[str], token: Secret | None = None) -> list[str]:
    """Revoke tokens, then look them up again. Return the accessors of those that may still be valid.

    `token` has the same meaning as in `look_up_all`.
    """
    _, refused = server.try_each(accessors, lambda each: _accessor_request(server, "revoke", each, token))
    responses, _ = server.try_each(accessors, lambda each: _accessor_request(server, "lookup", each, token))
    return sorted({*refused, *(each["accessor"] for each in responses if each)})


def _list_accessors(server: Server, token: Secret | None) -> list[str]:
    response = server.request("LIST", "auth/token/accessors", token=token) or {}
    return list((response.get("data") or {}).get("keys") or ())


def _accessor_request(server: Server, operation: str, accessor: str, token: Secret | None) -> dict[str, Any]:
    """Look up or revoke a token by its accessor. Return the response's `data`, or {} if the token is no longer valid."""
    try:
        response = server.request("POST", f"auth/token/{operation}-accessor", {"accessor": accessor}, token=token)
    except RefusedError as error:
        if not any(words in " ".join(error.reasons) for words in _INVALID_TOKEN_ERRORS):
            raise
        return {}
    return (response or {}).get("data") or {}
