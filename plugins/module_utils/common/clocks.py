"""Measures elapsed time independently of the system clock."""

from __future__ import annotations

from dataclasses import dataclass

HOUR = 3600
DAY = 24 * HOUR
_LONGEST = HOUR  # between two runs of a job. After a pause of its VM, even a host's uptime can jump


@dataclass(frozen=True)
class Elapsed:
    """Elapsed time across the runs of a job. It pauses while the host is off, so it never overestimates.

    Attributes:
        seconds: the count. Only differences have a meaning.
        uptime: `time.monotonic()` at the job's last run.
    """

    seconds: float
    uptime: float

    def advanced(self, uptime: float) -> Elapsed:
        """Return the count at the next run."""
        step = uptime - self.uptime if uptime >= self.uptime else uptime  # less than before: the host has booted
        return Elapsed(self.seconds + min(step, _LONGEST), uptime)
