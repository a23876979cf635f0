"""Revokes the tokens that a removed operator has of the operators' roles. Their other tokens and their lockers stay.

The revocation is recorded as owed (owed.py) before the roles are written, so the next run repeats one that has failed.
"""

from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from ...module_utils.errors import ReconcileError, SecretsError
from ..api import accessors
from ..api.login import OPERATORS_AUTH, temporary_approle
from ..api.server import Server
from ..api.transport import Secret
from . import owed
from .access import ROLES_OF_OPERATORS, subjects_of
from .objects import Ident, api_path
from .plan import Plan

_APPROLE = "revoke-operators"
_POLICY = f'{accessors.POLICY}path "auth/token/revoke-self" {{ capabilities = ["update"] }}\n'


def revoke(server: Server) -> list[str]:
    """If that is owed, revoke each token of the operators' roles whose subject the role does not accept. Return messages.

    The roles on the server decide, and not the inventory, whose list may have failed the test of the login.

    Args:
        server: the API, with the login of a configurator.

    Raises:
        SecretsError: a token may still be valid. The revocation stays owed.
    """
    if not (stamp := owed.read(server, owed.REVOCATION)):
        return []
    accepted = {ident.name: _display_names(server, api_path(ident)) for ident in ROLES_OF_OPERATORS}
    with temporary_approle(server, _APPROLE, _POLICY) as login:
        token = Secret(server.write("auth/approle/login", login)["auth"]["client_token"])
        listing = accessors.look_up_all(server, token)
        found = [each["accessor"] for each in listing.tokens if _is_of_removed_operator(each, accepted)]
        left = accessors.revoke(server, found, token)
        with suppress(SecretsError):  # the token is harmless once its policy is deleted
            server.request("POST", "auth/token/revoke-self", token=token)
    if left:
        raise ReconcileError(f"The server did not revoke {len(left)} of them.")
    owed.clear(server, owed.REVOCATION, stamp)
    return [f"Tokens of removed operators that were revoked: {len(found)}.", *listing.warnings]


def not_revoked(error: SecretsError, plan: Plan) -> str:
    """Return the message about a failed revocation, which logs in at the auth method `approle`."""
    remedy = (
        "Resolve the conflict of auth:approle, and run" if Ident("auth", "approle") in plan.unwritten else f"{error} Run"
    )
    return (
        f"The tokens of removed operators may still be valid. {remedy} this again. To end them now, run "
        "egi.secrets.operate.block_user."
    )


def _display_names(server: Server, role: str) -> set[str]:
    """Return the display names of the tokens whose subject a role accepts. The server drops a final dash."""
    content = (server.request("GET", role) or {})["data"]
    return {f"{OPERATORS_AUTH}-{subject}".removesuffix("-") for subject in subjects_of(content)}


def _is_of_removed_operator(token: Mapping[str, Any], accepted: Mapping[str, set[str]]) -> bool:
    names = accepted.get(f"{OPERATORS_AUTH}/{(token.get('meta') or {}).get('role')}")
    return token["path"] == f"auth/{OPERATORS_AUTH}/login" and names is not None and token["display_name"] not in names
