"""Effects: the I/O operations that a check can request, and their result types. loop.py executes them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from .bookings import Booking
from .model import DnsAnswer, Hold, Lease, ProbeResult, View


@dataclass(frozen=True, slots=True)
class Observe:
    """Probe sites and look up names in parallel. Each probe writes the report `view`, or only pings if it is None."""

    sites: tuple[str, ...]
    names: tuple[str, ...]
    view: View | None


@dataclass(frozen=True, slots=True)
class Observation:
    """Result of Observe.

    Args:
        outcomes: name → site → result of the probe.
        answers: name → answers of its DNS servers.
        stamp: the cluster's time of the last write, seconds since the epoch; None if no write succeeded.
        standby: whether this site's node is known to be a standby. It is only asked together with pings.
    """

    outcomes: Mapping[str, Mapping[str, ProbeResult]]
    answers: Mapping[str, tuple[DnsAnswer, ...]]
    stamp: float | None = None
    standby: bool = False


@dataclass(frozen=True, slots=True)
class PublishView:
    """Write this checker's report through one of these sites. The result is the cluster's time, or None."""

    view: View
    via: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class ReadSharedState:
    """Read the other checkers' reports, holds, bookings, and the leases of names, through one of these sites."""

    names: tuple[str, ...]
    via: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class SharedState:
    """The result of ReadSharedState. Each report and lease is a pair of content and version; (None, 0) if it is missing."""

    views: Mapping[str, tuple[View | None, int]]
    holds: Mapping[str, Hold]
    leases: Mapping[str, tuple[Lease | None, int]]
    bookings: tuple[Booking, ...] | None = ()  # None: they cannot be read
    held_since: Mapping[str, float] = field(default_factory=dict)  # site → when its hold was written, by the cluster's clock


@dataclass(frozen=True, slots=True)
class WriteLease:
    """Write a lease through `site` if the stored version equals `cas`. The result is the new version, or 0 on failure."""

    name: str
    lease: Lease
    cas: int
    site: str


@dataclass(frozen=True, slots=True)
class SendUpdate:
    """Send a DynDNS update. The result is an UpdateReply."""

    name: str
    site: str


@dataclass(frozen=True, slots=True)
class Pause:
    """Wait for some seconds."""

    seconds: float


@dataclass(frozen=True, slots=True)
class Fence:
    """Ask a privileged systemd unit to stop this site's server."""


@dataclass(frozen=True, slots=True)
class StepDown:
    """Make this site's node step down, if it is active. The result is whether it did."""


@dataclass(frozen=True, slots=True)
class Notify:
    """Report an event to the journal and by mail.

    Args:
        event: moved, alarm, cleared, fence, step-down, or would (for an action that a dry run skips).
        text: the message.
        fields: details for programs that read the journal.
    """

    event: str
    text: str
    fields: Mapping[str, str] = field(default_factory=dict)


Effect = Observe | PublishView | ReadSharedState | WriteLease | SendUpdate | Pause | Fence | StepDown | Notify
