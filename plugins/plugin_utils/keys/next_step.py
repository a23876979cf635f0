"""Determines the next step of the first key ceremony, and which operator must run it."""

from collections.abc import Mapping, Sequence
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
