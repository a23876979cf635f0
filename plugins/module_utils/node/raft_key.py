"""Detects a Raft TLS key that was created while the clock was wrong.

The active node replaces that key daily, and dates it by its own clock (vault/raft.go of OpenBao). A key from the future
breaks nothing while the members' connections stay open. After a restart, they cannot reconnect until that date. No API shows
the key, but the server logs when it writes one. Journal entries expire, so the backup program also checks the key.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Callable, Sequence

_WRITTEN = "wrote new raft TLS config"
_NO_DATA_LOG_MESSAGE = "security barrier not initialized"  # the server has no data, so it no longer has an earlier key
_MESSAGE, _MODULE = f"({_WRITTEN}|{_NO_DATA_LOG_MESSAGE})", r"core(\.raft)?"
# Anchored, because any client can inject text into log messages about failed TLS handshakes.
_LINE = (
    rf"^\S+ \[INFO\] +{_MODULE}: {_MESSAGE}$"
    rf'|^\{{"@level":"info","@message":"{_MESSAGE}","@module":"{_MODULE}",'  # with log_format = "json"
)


def written(unit: str, runner: Callable[[Sequence[str]], str]) -> float | None:
    """Return when the server last wrote a Raft TLS key, in seconds since the epoch; None if the journal does not say."""
    query = ["journalctl", "--quiet", "--output=cat", "--reverse", "--lines=1", "--since=-4d"]
    line = runner([*query, f"--grep={_LINE}", f"_SYSTEMD_UNIT={unit}", "_TRANSPORT=stdout"])
    if _WRITTEN not in line:
        return None
    try:
        time = json.loads(line)["@timestamp"] if line.startswith("{") else line.split()[0]
        return dt.datetime.fromisoformat(time).timestamp()
    except ValueError:
        return None
