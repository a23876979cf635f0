"""Booked downtimes of sites, and their stored form. Times are seconds since the epoch, by the cluster's clock.

All bookings share one KV entry, so that check-and-set can prevent overlapping bookings. The entry is not under holds/, where
every entry counts as a hold.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from typing import Any

from .model import MAX_TIME

WARN_AHEAD = 86400.0  # seconds; how far in advance the checkers warn that a booked downtime will cause an outage


@dataclass(frozen=True, slots=True)
class Booking:
    """A downtime of a site.

    Args:
        site: the site.
        drain: when the generic names and the leadership begin to move away from the site.
        start: when it may be switched off.
        end: when it should serve again.
        by: the operator.
        why: the reason.
    """

    site: str
    drain: int
    start: int
    end: int
    by: str = ""
    why: str = ""

    def is_active(self, now: float) -> bool:
        """Whether the site must be drained now."""
        return self.drain <= now < self.end

    def overlaps(self, since: float, until: float) -> bool:
        """Whether this booking, including its drain time, overlaps the period from `since` to `until`."""
        return self.drain < until and since < self.end

    def __str__(self) -> str:
        return (
            f"{self.site} has a downtime from {shown(self.start)} to {shown(self.end)}, booked by {self.by or 'somebody'} "
            f"({self.why or 'no reason given'})"
        )


def shown(time: float) -> str:
    """Format a time so that the playbooks also accept it as input."""
    return datetime.fromtimestamp(time, UTC).strftime("%Y-%m-%d %H:%M:%S UTC")


def stored(bookings: Iterable[Booking]) -> dict[str, Any]:
    """Serialise bookings for the KV store. One JSON string keeps the audit log small, because it hashes each value."""
    return {
        "format": 1,
        "bookings": json.dumps([asdict(booking) for booking in sorted(bookings, key=lambda booking: booking.start)]),
    }


def parse(content: Mapping[str, Any] | None) -> tuple[Booking, ...] | None:
    """Parse the bookings from their KV entry. Return None if it is damaged, or has a newer format."""
    if not content:
        return ()
    try:
        bookings = tuple(
            Booking(
                str(fields["site"]),
                int(fields["drain"]),
                int(fields["start"]),
                int(fields["end"]),
                fields["by"],
                fields["why"],
            )
            for fields in json.loads(content["bookings"])
        )
        valid = all(
            0 <= booking.drain <= booking.start < booking.end < MAX_TIME and (booking.by + booking.why).isprintable()
            for booking in bookings
        )
        return bookings if valid and content["format"] == 1 else None
    except (KeyError, TypeError, ValueError, AttributeError, OverflowError):
        return None
