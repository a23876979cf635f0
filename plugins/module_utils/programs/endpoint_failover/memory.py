"""What a checker remembers from one check to the next."""

from __future__ import annotations

from dataclasses import dataclass, field

from .bookings import Booking
from .model import Hold, Lease, NameMemory, Place, ProbeResult, Score, View, WatchedKey


@dataclass(frozen=True, slots=True)
class AlarmState:
    """An alarm and its history.

    Args:
        text: its current text.
        since: when it was first found, monotonic.
        seen: checks in a row that found it.
        missed: checks in a row that did not.
        told_at: when it was last reported; None: not yet.
    """

    text: str
    since: float
    seen: int = 1
    missed: int = 0
    told_at: float | None = None


@dataclass(slots=True)
class Memory:
    """What a checker remembers from one check to the next. state.py stores it for the next run.

    Args:
        scores: name → site → probe history.
        outcomes: name → site → last probe result.
        checked: site → when it was last probed with a write.
        views: site → report of its checker.
        holds: site → hold, as last read.
        misdated_holds: sites whose hold does not count, because it has a date in the future.
        leases: name → lease, as last read.
        names: name → what is remembered about it.
        places: name → where it is, as last seen.
        last: name → reason of the last decision.
        alarms: key → alarm.
        checked_at: when the last check began; None: never.
        served_at: when a site last served.
        shared_at: when reports and holds were last read.
        cluster_offset: the cluster's clock minus this host's monotonic clock, s; None: unknown.
        stalled: checks in a row in which this site's node was active and no site accepted a write.
        fenced_at: when the stop of this site's server was last requested; None: never.
        identity: whether the cluster refused this checker in the last check.
        alert: whether the next checks must be more frequent and complete.
        bookings: booked downtimes, as last read.
        reads_bookings: whether the last attempt to read them succeeded.
        held_since: site → when its hold was written, seconds since the epoch.
        accounts: name → fingerprint of its DynDNS account in the last check.
        trials_wanted: name → when an unscheduled test update was requested.
    """

    scores: dict[str, dict[str, Score]] = field(default_factory=dict)
    outcomes: dict[str, dict[str, ProbeResult]] = field(default_factory=dict)
    checked: dict[str, float] = field(default_factory=dict)
    views: dict[str, WatchedKey[View]] = field(default_factory=dict)
    holds: dict[str, Hold] = field(default_factory=dict)
    misdated_holds: tuple[str, ...] = ()
    leases: dict[str, WatchedKey[Lease]] = field(default_factory=dict)
    names: dict[str, NameMemory] = field(default_factory=dict)
    places: dict[str, Place] = field(default_factory=dict)
    last: dict[str, str] = field(default_factory=dict)
    alarms: dict[str, AlarmState] = field(default_factory=dict)
    checked_at: float | None = None
    served_at: float = float("-inf")
    shared_at: float = float("-inf")
    cluster_offset: float | None = None
    stalled: int = 0
    fenced_at: float | None = None
    identity: bool = False
    alert: bool = True
    bookings: tuple[Booking, ...] = ()
    reads_bookings: bool = False
    held_since: dict[str, float] = field(default_factory=dict)
    accounts: dict[str, str] = field(default_factory=dict)
    trials_wanted: dict[str, float] = field(default_factory=dict)

    def lease(self, name: str) -> Lease | None:
        """Return the lease of a name, as last read; None if there is none."""
        return self.leases[name].value if name in self.leases else None

    def active_bookings(self, cluster_now: float) -> dict[str, Booking]:
        """Return the sites that must be drained now, each with its booking."""
        return {booking.site: booking for booking in self.bookings if booking.is_active(cluster_now)}

    def maintenance(self, cluster_now: float) -> dict[str, Hold]:
        """Return the sites that are held now, by an operator or for a booking."""
        booked = {
            site: Hold(booking.end, booking.by, booking.why) for site, booking in self.active_bookings(cluster_now).items()
        }
        return booked | {site: hold for site, hold in self.holds.items() if hold.is_active(cluster_now)}
