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
    """The ages of the files.

    Attributes:
        clock: its count begins with 0.
        seen: name of each file, without `.gz` → when it was first seen, by `clock`. 0: it was there at the beginning.
    """

    clock: Elapsed
    seen: dict[str, float] = field(default_factory=dict)

    def advanced(self, names: Iterable[str], uptime: float) -> Ages:
        """Return the ages of these files at `time.monotonic()`. Those that were not there before are new."""
        clock = self.clock.advanced(uptime)
        return Ages(clock, {name: self.seen.get(name, clock.seconds) for name in names})

    def expired(self, days: int) -> list[str]:
        """Return the names of the files that were kept for so many days."""
        return [name for name, seen in self.seen.items() if self.clock.seconds - seen > days * DAY]


def read(path: Path) -> Ages | None:
    """Return the ages in a file; None if it is missing, damaged, or of a newer format."""
    content = json_files.read(path)
    try:
        return Ages(Elapsed(**content["clock"]), dict(content["seen"])) if content["format"] == FORMAT else None
    except (KeyError, TypeError, ValueError):
        return None


def write(path: Path, ages: Ages) -> None:
    """Replace the file."""
    json_files.write(path, {"format": FORMAT, **asdict(ages)})
