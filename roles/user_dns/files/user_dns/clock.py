"""Detects clock jumps and downtime of this server, which make the dates of hosts' last updates unreliable."""

from __future__ import annotations

import time
from contextlib import suppress

from .config import STATE

JUMP = 6 * 3600  # seconds; a longer gap between two repair runs counts as a jump. They run every ten minutes
_LAST_RUN, _JUMPED = STATE / "clock-read", STATE / "clock-jumped"  # empty files; only their modification time is used


def steady_for() -> float:
    """Return for how many seconds the clock has not jumped. Each repair calls this."""
    for last in (_LAST_RUN, STATE / "repaired"):  # releases up to 1.1.0 have only the second
        with suppress(FileNotFoundError):
            if abs(time.time() - last.stat().st_mtime) > JUMP:
                _JUMPED.touch()
            break
    _LAST_RUN.touch()
    return max(0, time.time() - _JUMPED.stat().st_mtime) if _JUMPED.exists() else float("inf")
