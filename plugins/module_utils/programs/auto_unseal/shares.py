"""This node's shares in the unseal bundle. keys/bundle.py describes the bundle."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def own(bundle: Mapping[str, Any], fingerprint: str, numbers: tuple[int, int] | None = None) -> list[list[str]]:
    """Return the node's encrypted shares of each key set that may unseal it, if it has a threshold of them. Pure function.

    At the end of a rekey the new set may be valid already. A node that was down during a rekey needs the previous one.

    Args:
        bundle: content of the unseal bundle.
        fingerprint: of the node's key.
        numbers: threshold and number of shares that the sealed server reports. None: any.
    """
    pending = bundle.get("pending") or {}
    closing = {"threshold": pending["attempt"]["threshold"], "shares": pending["shares"]} if pending.get("closing") else {}
    found = []
    for keys in filter(None, (bundle, closing, bundle.get("previous"))):
        messages = [share["message"] for share in keys["shares"] if share["fingerprint"] == fingerprint]
        if len(messages) >= keys["threshold"] and numbers in (None, (keys["threshold"], len(keys["shares"]))):
            found.append(messages[: keys["threshold"]])
    return found
