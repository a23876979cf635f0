"""The last messages of a deployment or an unseal, such as the next step of the first key ceremony and who must run it."""

from collections.abc import Collection, Mapping, Sequence
from typing import Any

_RUN_SITE_INSTRUCTION = "runs egi.secrets.site, with an access token from OIDC_AGENT_ACCOUNT or OIDC_ACCESS_TOKEN."
_CEREMONY_COMPLETE_MESSAGE = (
    "The key ceremony is complete. Next: each operator keeps a copy of the unseal bundle away from the sites "
    "(docs/key-ceremony.md), and one runs egi.secrets.operate.show_status."
)


def message(nodes: Sequence[Mapping[str, Any]], root_holder: str) -> str:
    """Return the last message of a key ceremony run, which says who must run which playbook next.

    Args:
        nodes: as the operation `unseal` returns them. Empty if all were unsealed before the run.
        root_holder: the operator who has the first root token. Empty if it is revoked.
    """
    waiting = [node for node in nodes if node["missing"]]
    # Consider sealed members first. Nodes that have not joined yet are unsealed after them.
    waiting = [node for node in waiting if node["initialized"]] or waiting
    serves = any(node["role"] == "active" for node in nodes)
    # site.yml also submits shares. So no separate unseal run is needed if the root token's holder can supply the last one.
    if not waiting or (serves and all(node["missing"] == 1 and root_holder in node["holders"] for node in waiting)):
        return f"Next: {root_holder} {_RUN_SITE_INSTRUCTION}" if root_holder else _CEREMONY_COMPLETE_MESSAGE
    holders = " or ".join(dict.fromkeys(name for node in waiting for name in node["holders"])) or "an operator"
    return f"Next: {holders} runs egi.secrets.operate.unseal." + (
        f" Then {root_holder} {_RUN_SITE_INSTRUCTION}" if root_holder else ""
    )


def root_token_message(holder: str) -> str:
    """Return the reminder that the first root token is still valid."""
    return (
        f"The first root token is still valid. It is in the unseal bundle, encrypted to {holder}, who must run "
        "egi.secrets.site with an access token. That run creates the operators' logins and revokes the token."
    )


def unsealed_message(reached: Sequence[str], absent: Collection[str]) -> str:
    """Return the result of an unseal after which no node needs a share."""
    if absent:
        return f"These nodes are unsealed: {', '.join(reached)}."
    return "All nodes are unsealed, and every member is a healthy voter."


def restart_message(missed_rotation: Sequence[str], *, except_for: Collection[str]) -> str:
    """Return which members need a restart because they have missed a rotation of the encryption key; empty if none."""
    names = ", ".join(name for name in missed_rotation if name not in except_for)
    return names and (
        f"RESTART NEEDED: {names}. A node that has missed a rotation of the encryption key cannot become active. When all "
        "nodes are unsealed, restart it with egi.secrets.operate.upgrade_cluster."
    )
