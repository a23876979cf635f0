"""Books and cancels downtimes of sites. The checkers carry them out: programs/endpoint_failover/bookings.py."""

from collections.abc import Sequence

from ...module_utils import values
from ...module_utils.common import operations
from ...module_utils.errors import HoldError, RefusedError
from ...module_utils.programs.endpoint_failover.bookings import Booking, parse, shown, stored
from ..api.server import Server
from . import holds

PATH = operations.BOOKINGS.data()
# A drain starts this many seconds, plus the DNS TTL, before a downtime. That leaves time to retry if the DynDNS service has
# locked the domain.
DRAIN_AHEAD = 300
# Seconds that a hold without an end time is assumed to last, when a new booking is checked for conflicts.
OPEN_HOLD = 2 * 3600
# Seconds that restarting one node is assumed to take. A rolling restart first checks that no booking overlaps the whole run.
# Before each node, it checks again for this many seconds ahead.
ONE_RESTART = 600
UNREADABLE = f"{PATH} is damaged, or a later release wrote it: docs/runbooks/drain-site.md#book-a-downtime."
_MAX_ADVANCE = 366 * 86400  # how far ahead a downtime can be booked, in seconds


def parse_time(name: str, text: str, zone: str) -> int:
    """Return a time that an operator has typed, in seconds since the epoch. Raise HoldError if it is not valid."""
    try:
        return int(values.zoned_time(text, zone).timestamp())
    except ValueError as error:
        raise HoldError(f"{name} {error}") from None


def period(start: str, end: str, duration: str, zone: str) -> tuple[int, int]:
    """Return start and end of a downtime, in seconds since the epoch. Raise HoldError if they are not valid."""
    since = parse_time("start", start, zone)
    if bool(end) == bool(duration):
        raise HoldError("A downtime needs exactly one end time. Give either -e for=2h, or -e end=<time>.")
    until = parse_time("end", end, zone) if end else since + holds.seconds(duration)
    if until <= since:
        raise HoldError(f"The downtime ends at {shown(until)}, which is not after its start, {shown(since)}.")
    return since, until


def added(booked: Sequence[Booking], new: Booking, now: float, notice: float) -> list[Booking]:
    """Return the bookings with the new one added. It replaces a booking with the same site and start.

    Args:
        booked: the bookings that have not ended.
        new: the booking to add.
        now: the cluster's clock, in seconds since the epoch.
        notice: shortest time in which the checkers can drain a site, in seconds.

    Raises:
        HoldError: it overlaps another booking, or its times are not possible.
    """
    others = [other for other in booked if (other.site, other.start) != (new.site, new.start)]
    if (len(others) == len(booked) and new.start < now + notice) or new.end <= now:
        raise HoldError(
            f"It is {shown(now)}, and the checkers need {notice:.0f} s to drain a site. That is too late for a downtime "
            f"from {shown(new.start)}. To drain the site now, run this without -e start and -e end."
        )
    if new.end > now + _MAX_ADVANCE:
        raise HoldError("The downtime ends more than a year from now. Check the dates.")
    if not (new.by + new.why).isprintable():
        raise HoldError("The options why and by must each be one line of text.")
    for other in others:
        if other.overlaps(new.start if other.site == new.site else new.drain, new.end):
            why = (
                "To change that booking, give its start time in -e start."
                if other.site == new.site
                else "Two sites must not be down at the same time."
            )
            raise HoldError(
                f"{other}. It overlaps the new booking, including the time for the drain. {why} {cancel_advice(other)}"
            )
    return [*others, new]


def cancelled(booked: Sequence[Booking], site: str, start: int | None) -> list[Booking]:
    """Return the bookings with the given one removed. Raise HoldError if there are bookings but no unique match."""
    matching = [each for each in booked if each.site == site and start in (None, each.start)]
    if booked and len(matching) != 1:
        problem = f"{site} has several bookings. Name one with -e start." if matching else f"'{site}' has no such booking."
        raise HoldError("\n".join([f"{problem} Nothing was changed.", *(f"{each}." for each in booked)]))
    return [each for each in booked if each not in matching]


def require_free(booked: Sequence[Booking] | None, site: str, now: float, seconds: float) -> None:
    """Raise HoldError if another site has a downtime booked within the next `seconds`."""
    if booked is None:
        raise HoldError(UNREADABLE)
    for booking in booked:
        if booking.site != site and booking.overlaps(now, now + seconds):
            raise HoldError(
                f"{booking}. This work can last until {shown(now + seconds)}, and two sites must not be down at the same "
                f"time. Do it afterwards, or shorten the hold. {cancel_advice(booking)}"
            )


def cancel_advice(booking: Booking) -> str:
    """Return a message with the command that cancels a booking."""
    start = shown(booking.start).replace(" UTC", "Z").replace(" ", "T")
    return f"To cancel the booking, run egi.secrets.operate.cancel_booking -e site={booking.site} -e start={start}"


def read(server: Server, now: float) -> tuple[list[Booking] | None, int]:
    """Return the current and future bookings (None if they are unreadable), and the version of their KV entry."""
    version = int((server.read(operations.BOOKINGS.metadata()) or {}).get("current_version") or 0)
    found = parse((server.read(PATH) or {}).get("data"))
    return None if found is None else [each for each in found if each.end > now], version


def write(server: Server, booked: Sequence[Booking], version: int) -> None:
    """Write the bookings with check-and-set. Raise HoldError if they have changed since `version`."""
    try:
        server.write(PATH, {"options": {"cas": version}, "data": stored(booked)})
    except RefusedError as error:
        if error.outdated:
            raise HoldError("Another operator has just changed the bookings. Run this playbook again.") from None
        raise
