"""Detects clock jumps and downtime of this server, which make the dates of hosts' last updates unreliable."""

from __future__ import annotations

import time
from contextlib import suppress

from .config import STATE

JUMP = 6 * 3600  # seconds; a longer gap between two repair runs counts as a jump. They run every ten minutes
# Empty marker files. Only their modification time is used.
_LAST_RUN_FILE, _LAST_JUMP_FILE = STATE / "clock-read", STATE / "clock-jumped"


def steady_for() -> float:
    """Record that `user-dns repair` runs now. Return the seconds since the last clock jump, or infinity."""
    with suppress(FileNotFoundError):
        if abs(time.time() - _LAST_RUN_FILE.stat().st_mtime) > JUMP:
            _LAST_JUMP_FILE.touch()
    _LAST_RUN_FILE.touch()
    return max(0, time.time() - _LAST_JUMP_FILE.stat().st_mtime) if _LAST_JUMP_FILE.exists() else float("inf")
