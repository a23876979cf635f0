"""Detects a Raft TLS key that was created while the clock was wrong.

The active node replaces that key daily, and dates it by its own clock (vault/raft.go of OpenBao). A key from the future
breaks nothing while the members' connections stay open. After a restart, none can be opened until that date. No API shows
the key, but the server logs when it writes one. Journal entries expire, so the backup program also checks the key.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Sequence

_WRITTEN = "wrote new raft TLS config"
_EMPTY = "security barrier not initialized"  # the server has no data, so it no longer has an earlier key


def written(unit: str, runner: Callable[[Sequence[str]], str]) -> float | None:
    """Return the date of the last key that the server has written, in seconds since the epoch; None if none is known."""
    query = ["journalctl", "--quiet", "--output=cat", "--reverse", "--lines=1", "--since=-4d"]
    # With the logger's name, and to the end of the line: any client can put text into the messages about failed handshakes.
    pattern = rf"--grep=^\S+ \[INFO\] +core(\.raft)?: ({_WRITTEN}|{_EMPTY})$"
    line = runner([*query, pattern, f"_SYSTEMD_UNIT={unit}", "_TRANSPORT=stdout"])
    try:
        return dt.datetime.fromisoformat(line.split()[0]).timestamp() if _WRITTEN in line else None
    except ValueError:
        return None
