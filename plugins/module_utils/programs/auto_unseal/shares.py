"""This node's shares in the unseal bundle. keys/bundle.py describes the bundle."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ...common import files
from .errors import DamagedError


def read(path: Path, fingerprint: str, numbers: tuple[int, int] | None = None) -> list[list[str]]:
    """Read an unseal bundle, and return the node's encrypted shares: see `own`.

    Raises:
        DamagedError: the bundle is damaged.
    """
    try:
        return own(files.read_json(path, DamagedError), fingerprint, numbers)
    except (KeyError, TypeError, AttributeError):
        raise DamagedError(path) from None


def own(bundle: Mapping[str, Any], fingerprint: str, numbers: tuple[int, int] | None = None) -> list[list[str]]:
    """Return the node's encrypted shares: one list for each unseal key that the server may be using. Pure function.

    A key is included only if the node has enough of its shares. Besides the current key, the server may use the new key of a
    rekey that is finishing, or the previous key if it was down during a rekey. A server can also still report the threshold
    of an earlier key (keys/stored_numbers.py), and then needs that many shares.

    Args:
        bundle: content of the unseal bundle.
        fingerprint: the fingerprint of the node's key.
        numbers: threshold and number of shares that the sealed server reports. None: any.
    """
    pending = bundle.get("pending") or {}
    closing = {"threshold": pending["attempt"]["threshold"], "shares": pending["shares"]} if pending.get("closing") else {}
    history = [(replaced["threshold"], replaced["shares"]) for replaced in bundle.get("replaces") or []]
    matching, fallbacks = [], []
    for key_set in filter(None, (bundle, closing, bundle.get("previous"))):
        messages = [share["message"] for share in key_set["shares"] if share["fingerprint"] == fingerprint]
        earlier = [*history, (bundle["threshold"], len(bundle["shares"]))] if key_set is closing else history
        if len(messages) >= key_set["threshold"] and numbers in (None, (key_set["threshold"], len(key_set["shares"]))):
            matching.append(messages[: key_set["threshold"]])
        elif numbers and numbers in earlier and key_set["threshold"] <= numbers[0] <= len(messages):
            fallbacks.append(messages[: numbers[0]])
    return matching + fallbacks
