"""Detects clock jumps and downtime of this server, which make the dates of hosts' last updates unreliable."""

from __future__ import annotations

import time

from .config import STATE
from .markers import touched

JUMP = 6 * 3600  # seconds; a longer gap between two repair runs counts as a jump. They run every ten minutes
# Empty marker files. Only their modification time is used.
_LAST_RUN_FILE, _LAST_JUMP_FILE = STATE / "clock-read", STATE / "clock-jumped"


def steady_for() -> float:
    """Record that `user-dns repair` runs now. Return the seconds since the last clock jump, or infinity."""
    if (last_run := touched(_LAST_RUN_FILE)) is not None and abs(time.time() - last_run) > JUMP:
        _LAST_JUMP_FILE.touch()
    _LAST_RUN_FILE.touch()
    last_jump = touched(_LAST_JUMP_FILE)
    return float("inf") if last_jump is None else max(0, time.time() - last_jump)
