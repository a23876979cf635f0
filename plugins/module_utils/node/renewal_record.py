"""Stores and reads the state of a node's automatic certificate renewal, in two files in the TLS directory."""

from __future__ import annotations

import json
import time
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any, TypedDict

from ..common import files, shapes

SETTINGS = "renewal.json"  # the role node_certificate writes it first, and removes it last
RESULT = "renewal-result.json"
_RENEWAL_TIMEOUT = 900.0  # s, as in secrets-certificate.service


class Renewal(TypedDict):
    """The renewal settings of a node, and the result of its last renewal run."""

    source: str
    interval: float
    time: float
    error: str


def write(directory: Path, error: str) -> None:
    """Record the result of a renewal run. `error` is empty after a success."""
    files.write(directory / RESULT, json.dumps({"time": time.time(), "error": error}))


def read(directory: Path) -> Renewal | None:
    """Return `source`, `interval` (s), and `time` and `error` of the last run; None if the role is not installed.

    Before the first run, `time` is that of the installation.
    """
    try:
        settings = files.read_json(directory / SETTINGS)
        fields = {"source": settings["source"], "interval": settings["interval"]}
        fields |= {"time": (directory / SETTINGS).stat().st_mtime, "error": ""}
        renewal = shapes.parse(Renewal, fields)
    except (OSError, ValueError, KeyError):
        return None
    with suppress(OSError, ValueError):
        renewal = shapes.parse(Renewal, fields | files.read_json(directory / RESULT))
    return renewal


def renews(state: Mapping[str, Any]) -> bool:
    """Return whether a node renews its own certificate. `state` is the result of the module node_state."""
    return bool((state["tls"].get("renewal") or {}).get("source", "files") != "files")


def problem(state: Mapping[str, Any]) -> str:
    """Return why a node's own renewal does not work; empty if it works, or if the node has none."""
    if not renews(state):
        return ""
    renewal: Renewal = state["tls"]["renewal"]
    if (age := state["time"] - renewal["time"]) > 2 * renewal["interval"] + _RENEWAL_TIMEOUT:
        return (
            f"No run has ended for {age / 3600:.1f} h. Read `journalctl -u secrets-certificate`, and run egi.secrets.site."
        )
    return renewal["error"]
