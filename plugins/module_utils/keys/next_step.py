"""Determines the next step of the first key ceremony, and which operator must run it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

_SITE = "runs egi.secrets.site, with an access token in OIDC_ACCESS_TOKEN."
_COMPLETE = (
    "The key ceremony is complete. Next: each operator keeps a copy of the unseal bundle away from the sites "
    "(docs/key-ceremony.md), and one runs egi.secrets.operate.show_status."
)


def message(nodes: Sequence[Mapping[str, Any]], root_holder: str) -> str:
    """Return the closing message of a ceremony run, which names the next step. Pure function.

    Args:
        nodes: as the operation `unseal` returns them. Empty if all were unsealed before the run.
        root_holder: the operator who has the first root token. Empty if it is revoked.
    """
    waiting = [node for node in nodes if node["missing"]]
    # Nodes that have not joined need their shares later.
    waiting = [node for node in waiting if node["initialized"]] or waiting
    serves = any(node["role"] == "active" for node in nodes)
    # site.yml submits the share of its operator too.
    if not waiting or (serves and all(node["missing"] == 1 and root_holder in node["holders"] for node in waiting)):
        return f"Next: {root_holder} {_SITE}" if root_holder else _COMPLETE
    holders = " or ".join(dict.fromkeys(name for node in waiting for name in node["holders"])) or "an operator"
    return f"Next: {holders} runs egi.secrets.operate.unseal." + (f" Then {root_holder} {_SITE}" if root_holder else "")
