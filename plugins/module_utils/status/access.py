"""The warning of the status about clients that can act as operators."""

from __future__ import annotations


def operator_client_notes(issuer: object, operator_client_ids: object) -> list[str]:
    """Return a warning if the inventory has logins, but no list of the operators' clients."""
    warning = (
        "vault_config_operator_client_ids is empty, so whoever runs a client in vault_config_client_ids can act as "
        "each operator who signs in there. Set it, and run egi.secrets.deploy.config. See docs/runbooks/operators.md."
    )
    return [warning] if issuer and not operator_client_ids else []
