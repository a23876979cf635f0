"""Warns in the status output if every accepted OIDC client can be used to log in as an operator."""

from __future__ import annotations


def operator_client_notes(issuer: object, operator_client_ids: object) -> list[str]:
    """Return a warning if OIDC login is configured, but operator logins are not restricted to specific clients."""
    warning = (
        "vault_config_operator_client_ids is empty, so whoever runs a client in vault_config_client_ids can act as "
        "each operator who signs in there. Set it, and run egi.secrets.deploy.config. See docs/runbooks/operators.md."
    )
    return [warning] if issuer and not operator_client_ids else []
