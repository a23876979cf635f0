"""Booked downtimes of sites, and their stored form. Times are seconds since the epoch, by the cluster's clock.

All bookings are in one key, so check-and-set keeps them from overlapping. It is not below holds/, where a checker of an
earlier release would take a booking for a hold.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from typing import Any

from .model import MAX_TIME

KEY = "bookings/all"
WARN_AHEAD = 86400.0  # seconds before a downtime, from which the checkers warn if it will cause an outage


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
        """Whether the site must be drained at some time in a period."""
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
    """Return the content of the key. The list is one string, because the audit log stores a hash of each value."""
    return {
        "format": 1,
        "bookings": json.dumps([asdict(booking) for booking in sorted(bookings, key=lambda booking: booking.start)]),
    }


def parse(content: Mapping[str, Any] | None) -> tuple[Booking, ...] | None:
    """Return the bookings in the content of the key; None if it is damaged, or has a newer format."""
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
