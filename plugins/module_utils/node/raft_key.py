"""Detects a Raft TLS key that was created while the clock was wrong.

The active node replaces that key daily, and dates it by its own clock (vault/raft.go of OpenBao). A key from the future
breaks nothing while the members' connections stay open. After a restart, they cannot reconnect until that date. No API shows
the key, but the server logs when it writes one. Journal entries expire, so the backup program also checks the key.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Sequence

_WRITTEN = "wrote new raft TLS config"
_NO_DATA_LOG_MESSAGE = "security barrier not initialized"  # the server has no data, so it no longer has an earlier key


def written(unit: str, runner: Callable[[Sequence[str]], str]) -> float | None:
    """Return when the server last wrote a Raft TLS key, in seconds since the epoch; None if the journal does not say."""
    query = ["journalctl", "--quiet", "--output=cat", "--reverse", "--lines=1", "--since=-4d"]
    # Match the whole line, because any client can inject text into log messages about failed TLS handshakes.
    pattern = rf"--grep=^\S+ \[INFO\] +core(\.raft)?: ({_WRITTEN}|{_NO_DATA_LOG_MESSAGE})$"
    line = runner([*query, pattern, f"_SYSTEMD_UNIT={unit}", "_TRANSPORT=stdout"])
    try:
        return dt.datetime.fromisoformat(line.split()[0]).timestamp() if _WRITTEN in line else None
    except ValueError:
        return None
