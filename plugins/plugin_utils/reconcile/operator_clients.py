"""Ensures that only access tokens from the operators' own OIDC clients give operator permissions.

Whoever runs a client at Check-in gets the access tokens of all who sign in there. A claim names that client.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ..api.login import CLIENT_CLAIMS, OPERATORS_AUTH
from .candidate import OPERATORS_ROLES

VARIABLE = "vault_config_operator_client_ids"

Json = Mapping[str, Any]


def problems(declared: Json, client_ids: Sequence[str]) -> Iterator[str]:
    """Return a message for each invalid entry of the client list, and for each role that bypasses the list.

    Args:
        declared: the option of the operation `configure`.
        client_ids: the operators' clients. Without any, the inventory has no such list.
    """
    for client_id in client_ids:
        if "*" in client_id or not client_id.strip():
            yield f"{VARIABLE} contains {client_id!r}, which could match every client. Write the complete value."
        elif " " in client_id.strip() or not client_id.strip().isprintable():
            yield f"{VARIABLE} contains {client_id!a}, with a space or an invisible character. Remove that."
    issuers = {each["path"]: _issuers(each["settings"]) for each in declared["auth"]}
    for role in declared["roles"] if client_ids else ():
        settings = role["settings"]
        given = {*listed(settings.get("token_policies")), *listed(settings.get("policies"))} & set(OPERATORS_ROLES)
        # Check only jwt roles for the operators' issuer. Roles of type oidc (the default) accept no access tokens, and the
        # client list does not apply to other issuers.
        if given and settings.get("role_type") == "jwt" and issuers.get(role["auth"], set()) & issuers[OPERATORS_AUTH]:
            accepted = clients_of(settings)
            if others := sorted(set(accepted) - {each.strip() for each in client_ids}) if accepted else ["every client"]:
                yield (
                    f"role:{role['auth']}/{role['name']} gives the policy {min(given)}, but accepts access tokens of "
                    f"{', '.join(others)}. In vault_config_roles, set its bound_claims.azp to clients of {VARIABLE}. "
                    "If your provider has client_id instead of azp, set that."
                )


def clients_of(role: Json) -> list[str]:
    """Return the OIDC client ids in a role's bound claims. An empty list means that the role accepts every client."""
    claims = role.get("bound_claims") or {}
    return next((listed(claims[claim]) for claim in CLIENT_CLAIMS if claims.get(claim)), [])


def _issuers(settings: Json) -> set[str]:
    return {str(settings[key]).rstrip("/") for key in ("bound_issuer", "oidc_discovery_url") if settings.get(key)}


def listed(value: object) -> list[str]:
    """Parse a setting that is a list or a comma-separated string."""
    parts = value if isinstance(value, list) else str(value).split(",") if value else []
    return [str(each).strip() for each in parts]
