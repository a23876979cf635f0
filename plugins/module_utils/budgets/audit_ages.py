"""Tracks the age of each rotated audit file, independently of the node's system clock."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import asdict, dataclass, field
from pathlib import Path

from ..common import json_files
from ..common.clocks import DAY, Elapsed

FILE = "ages.json"
FORMAT = 1


@dataclass(frozen=True)
class Ages:
    """The ages of the rotated audit files.

    Attributes:
        clock: the elapsed time since this record was created.
        seen: file name without `.gz` → when it was first seen, by `clock`; 0 if it existed before this record.
    """

    clock: Elapsed
    seen: dict[str, float] = field(default_factory=dict)

    def advanced(self, names: Iterable[str], uptime: float) -> Ages:
        """Return the updated ages of these files. `uptime` is `time.monotonic()`. Unknown files start at age 0."""
        clock = self.clock.advanced(uptime)
        return Ages(clock, {name: self.seen.get(name, clock.seconds) for name in names})

    def expired(self, days: int) -> list[str]:
        """Return the names of the files that are older than `days`."""
        return [name for name, seen in self.seen.items() if self.clock.seconds - seen > days * DAY]


def read(path: Path) -> Ages | None:
    """Return the ages in a file; None if it is missing, damaged, or of a newer format."""
    content = json_files.read(path)
    try:
        return Ages(Elapsed(**content["clock"]), dict(content["seen"])) if content["format"] == FORMAT else None
    except (KeyError, TypeError, ValueError):
        return None


def write(path: Path, ages: Ages) -> None:
    """Save the ages to a file, replacing its content."""
    json_files.write(path, {"format": FORMAT, **asdict(ages)})
