"""Measures elapsed time independently of the system clock."""

from __future__ import annotations

from dataclasses import dataclass

HOUR = 3600
DAY = 24 * HOUR
_MAX_STEP = HOUR  # caps the time counted between two runs, because even the uptime can jump after a VM was paused


@dataclass(frozen=True)
class Elapsed:
    """Elapsed time across the runs of a job. It pauses while the host is off, so it never overestimates.

    Attributes:
        seconds: the total elapsed time. Only the difference between two values is meaningful.
        uptime: `time.monotonic()` at the job's last run.
    """

    seconds: float
    uptime: float

    def advanced(self, uptime: float) -> Elapsed:
        """Return a copy that includes the time since the last run."""
        step = uptime - self.uptime if uptime >= self.uptime else uptime  # a lower uptime means a reboot
        return Elapsed(self.seconds + min(step, _MAX_STEP), uptime)
