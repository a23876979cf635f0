"""Suppresses alarms that are expected during a booked downtime, and adds alarms for coming outages and forgotten holds."""

from __future__ import annotations

from collections.abc import Iterable

from ...common.quorum import is_majority
from .bookings import WARN_AHEAD, Booking, shown
from .decide import BOOKED, is_held
from .memory import Memory
from .model import Alarm, NameMemory, Score
from .settings import Settings

OUTAGE = "outage"  # prefix of the alarm key `outage <site>`
MOVE_TIMEOUT = 30.0  # seconds; a name that still points to a drained site after this time is reported as stuck
OLD_HOLD = "hold"  # prefix of the alarm key `hold <site>`
# A forgotten hold would hide alerts, so raise an alarm after 4 hours if it has no end time, and otherwise after 7 days.
MAX_OPEN_ENDED_HOLD_AGE, MAX_HOLD_AGE = 4 * 3600.0, 7 * 86400.0


def alarms(current: Iterable[Alarm], settings: Settings, memory: Memory, now: float) -> list[Alarm]:
    """Return the alarms, minus those expected during a booked downtime, plus alarms for coming outages and old holds.

    Args:
        current: the alarms of this check.
        settings: the checker's settings.
        memory: what it remembers.
        now: monotonic time, in seconds.
    """
    cluster_now = now + (memory.cluster_offset or 0.0)
    drained = memory.active_bookings(cluster_now).keys() - {
        site for place in memory.places.values() for site in place.places
    }
    planned = {f"observer {site}" for site in drained}
    planned |= {f"site {site} {name.name}" for site in drained for name in settings.probed}
    result = [alarm for alarm in current if alarm.key not in planned]
    if not memory.reads_bookings and any(booked.end > cluster_now for booked in memory.bookings):
        result.append(Alarm("bookings", "The booked downtimes can no longer be read. Run egi.secrets.site."))
    # Reversed, so that the alarm for a site's earliest booking overrides those for later ones.
    for booking in reversed(memory.bookings):
        soon = booking.site in settings.sites and booking.start - WARN_AHEAD <= cluster_now < booking.end
        if soon and (reason := _outage(booking, settings, memory, now)):
            text = f"The downtime of {booking.site} from {shown(booking.start)} will be an outage: {reason}."
            result.append(Alarm(f"{OUTAGE} {booking.site}", f"{text} Repair that, or ask the site to postpone its work."))
    return result + _old_hold_alarms(settings, memory, cluster_now)


def _old_hold_alarms(settings: Settings, memory: Memory, cluster_now: float) -> list[Alarm]:
    booked, result = memory.active_bookings(cluster_now), []
    for site, hold in memory.maintenance(cluster_now).items():
        by_hand = is_held(site, memory.holds, cluster_now)
        since = memory.held_since.get(site, cluster_now) if by_hand else booked[site].drain
        if site in settings.sites and abs(cluster_now - since) > (MAX_HOLD_AGE if hold.until else MAX_OPEN_ENDED_HOLD_AGE):
            playbook = f"egi.secrets.operate.{'restore_site' if by_hand else 'cancel_booking'} -e site={site}"
            text = (
                f"{site} has been held since {shown(since)} by {hold.by or 'an unknown operator'}"
                f"{'' if hold.until else ', with no end time'}, so no name can move there. "
                f"If the work is done, run {playbook}."
            )
            result.append(Alarm(f"{OLD_HOLD} {site}", text))
    return result


def _outage(booking: Booking, settings: Settings, memory: Memory, now: float) -> str:
    """Return why a booked downtime will cause an outage; empty if the other sites can cover it."""
    cluster_now = now + (memory.cluster_offset or 0.0)
    maintenance = memory.maintenance(cluster_now)

    def will_serve(site: str, name: str) -> bool:
        if site in maintenance:  # assume that the site serves again when its hold ends
            return not is_held(site, maintenance, booking.drain)
        return memory.scores.get(name, {}).get(site, Score()).serving is not False

    others = [site for site in settings.sites if site != booking.site]
    lost = [site for site in others if not any(will_serve(site, name.name) for name in settings.names)]
    if not is_majority(len(others) - len(lost), len(settings.sites)):
        return "the other sites do not form a quorum" + (f" (down or held: {', '.join(lost)})" if lost else "")
    for name in settings.names:
        aliases = [
            hostname
            for hostname in settings.aliases_of(name.name)
            if memory.scores.get(hostname, {}).get(booking.site, Score()).serving
        ]
        if not any(
            all(will_serve(site, hostname) for hostname in (name.name, *aliases))
            for site in name.candidates
            if site in others
        ):
            return f"no other candidate can take {name.name}"
        move = memory.names.get(name.name, NameMemory())
        if booking.is_active(cluster_now) and move.trouble == BOOKED and now - move.trouble_since > MOVE_TIMEOUT:
            return f"{name.name} still points to the site"
    return ""
