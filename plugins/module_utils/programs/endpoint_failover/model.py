"""Data types of the checker. All are immutable.

Several are stored in memory.json or in the cluster (docs/names.md): checkers of another release read their fields and
values, so do not rename these.

Times called `now`, `…_at` or `…_since` are seconds of this host's monotonic clock, which continues from one run to the next
and does not jump when the clock is set. They are never compared with the clock of another host.
"""

from __future__ import annotations

import enum
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Generic, TypeVar

_MAX_CLOCK_SKEW = 900.0  # seconds by which the date of a hold may be ahead of the cluster's clock
# The year 9999. A hold with a later end time, such as one given in milliseconds by mistake, lasts until it is released.
MAX_TIME = 253_402_300_000.0

T = TypeVar("T")

NEVER = float("-inf")


class ProbeStatus(enum.StrEnum):
    """Result of a test write through a site."""

    OK = "ok"
    """The write was committed, or the active node answered the ping."""
    FORBIDDEN = "forwarded"
    """HTTP 403 in time: the request reached the active node, which refuses this checker. The site serves."""
    SITE_FAULT = "local"
    """The site itself is at fault: unreachable, no valid certificate for the name, or sealed."""
    WRITE_FAILED = "write"
    """The site accepts requests, but the write failed. During an election this happens at every site."""


@dataclass(frozen=True, slots=True)
class ProbeResult:
    """Result of one probe of a site.

    Args:
        kind: what happened.
        why: the reason of a failure, in a few words.
        role: the node's role by sys/health, asked after a failed write: active, standby, sealed, uninitialised; or empty.
        ms: the duration in milliseconds.
    """

    kind: ProbeStatus
    why: str = ""
    role: str = ""
    ms: float = 0.0

    @property
    def serves(self) -> bool:
        """Whether a user's write would have succeeded."""
        return self.kind in (ProbeStatus.OK, ProbeStatus.FORBIDDEN)


@dataclass(frozen=True, slots=True)
class Score:
    """Probe history of one site for one name, as one checker sees it.

    Args:
        fails: failures in a row.
        oks: successes in a row.
        serving: True after `rise` successes, False after `fall` failures, None while neither was reached.
        since: when `serving` last changed.
        why: reason of the last failure.
    """

    fails: int = 0
    oks: int = 0
    serving: bool | None = None
    since: float = NEVER
    why: str = ""


class SiteStatus(enum.StrEnum):
    """Status of a site in a checker's report."""

    UP = "up"
    DOWN = "down"
    UNCLEAR = "doubt"


@dataclass(frozen=True, slots=True)
class View:
    """Report of one checker: name → site → status."""

    names: Mapping[str, Mapping[str, SiteStatus]] = field(default_factory=dict)

    def status(self, name: str, site: str) -> SiteStatus:
        """Return the status of a site; UNCLEAR if it is not in the report."""
        return self.names.get(name, {}).get(site, SiteStatus.UNCLEAR)


@dataclass(frozen=True, slots=True)
class WatchedKey(Generic[T]):
    """A KV entry that other checkers write, with bounds on when it last changed, by this host's clock.

    Changes are detected from the version number, so the entry's age does not depend on other hosts' clocks.

    Args:
        value: its content; None if there is none.
        version: its version in the KV store; 0 if it does not exist.
        changed_after: its last change was certainly after this time.
        seen_since: it has certainly not changed since this time.
        read_at: when it was last read.
    """

    value: T | None
    version: int
    changed_after: float
    seen_since: float
    read_at: float


@dataclass(frozen=True, slots=True)
class Hold:
    """A hold on a site: no name is moved there.

    Args:
        until: when it expires, seconds since the epoch by the cluster's clock; 0: when it is released.
        by: the operator.
        why: the reason.
    """

    until: float = 0.0
    by: str = ""
    why: str = ""

    @staticmethod
    def parse_until(stored: Any) -> float:  # noqa: ANN401
        """Parse a hold's stored end time. If it is invalid, return 0: the hold then lasts until it is released."""
        try:
            until = float(stored or 0)
        except (ValueError, TypeError):
            return 0.0
        return until if 0.0 < until < MAX_TIME else 0.0

    def is_active(self, now: float) -> bool:
        """Whether the hold is in effect at `now`, in seconds since the epoch by the cluster's clock."""
        return self.until == 0 or self.until > now

    def is_misdated(self, written: float | None, now: float) -> bool:
        """Whether the hold was written by a clock that was ahead. Such a hold is ignored, because it could last for years.

        Args:
            written: when the cluster has stored it; None: not known. Both are seconds since the epoch.
            now: the cluster's clock.
        """
        return self.until != 0 and written is not None and written > now + _MAX_CLOCK_SKEW


class Phase(enum.StrEnum):
    """The progress of moving a generic name, as recorded in the name's lease."""

    MOVING = "moving"
    DONE = "done"
    FAILED = "failed"


@dataclass(frozen=True, slots=True)
class Trial:
    """The result of a name's last DynDNS update. Times are epoch seconds by the cluster's clock; 0 means never.

    Args:
        accepted: when the DynDNS server last accepted an update.
        tried: when the last update was sent, not counting those of failed moves.
        wait: seconds from `tried` until the next attempt; 0 if the update was accepted.
        error: why it failed.
    """

    accepted: float = 0.0
    tried: float = 0.0
    wait: float = 0.0
    error: str = ""


@dataclass(frozen=True, slots=True)
class Lease:
    """The exclusive permission to move a name, written with check-and-set.

    Args:
        holder: site of the checker that has it.
        phase: progress of the move.
        source: where the name was: a site, or what DNS had instead.
        target: the new site.
        why: the reason of the move, or of its failure.
        lock: seconds during which no checker may send an update, counted from when each checker first reads this version.
        at: when it was written, in seconds since the epoch by the cluster's clock; not used for the lease's expiry.
        trial: the result of the last DynDNS update, unless that was this move.
    """

    holder: str
    phase: Phase
    source: str
    target: str
    why: str
    lock: float = 0.0
    at: float = 0.0
    trial: Trial | None = None


@dataclass(frozen=True, slots=True)
class DnsAnswer:
    """Answer of one DNS server for a name.

    Args:
        server: name of the server in the settings.
        addresses: sorted. Empty without an error: there is no record.
        error: why there is no answer; empty if there is one.
        ttl: how long resolvers may keep the answer, in seconds.
        cname: the name that the record points to if it is a CNAME, which no update can change; otherwise empty.
    """

    server: str
    addresses: tuple[str, ...] = ()
    error: str = ""
    ttl: int = 0
    cname: str = ""


@dataclass(frozen=True, slots=True)
class Place:
    """Where a name points, according to its DNS servers.

    Args:
        primary: where the primary says that the name points; None if it did not answer.
        places: the same for each server that answered, in order: a site, an address that is not a site's, `no record`, or
            `CNAME to <name>`.
        silent: servers that did not answer.
    """

    primary: str | None
    places: tuple[str, ...]
    silent: tuple[str, ...] = ()

    @property
    def agreed(self) -> str | None:
        """Where the name points, if all DNS servers that answered agree; None if they disagree, or none answered."""
        return self.places[0] if len(set(self.places)) == 1 else None

    @property
    def cname(self) -> str:
        """The CNAME target, or an empty string if there is none. The primary DNS server's answer takes precedence."""
        places = self.places if self.primary is None else (self.primary,)
        return next((place.removeprefix(CNAME_TO) for place in places if place.startswith(CNAME_TO)), "")


NO_RECORD = "no record"
CNAME_TO = "CNAME to "


class UpdateStatus(enum.StrEnum):
    """Meaning of the DynDNS server's response to an update."""

    SENT = "sent"
    """The update was accepted. Only a DNS lookup shows whether the record has changed."""
    UNCHANGED = "unchanged"
    """The server reports that nothing has to change. It compares with the secondary, which may be out of date."""
    LOCKED = "locked"
    """It could not update the primary, and refuses the whole domain for two minutes."""
    RETRY = "retry"
    """No response, or an unknown one."""
    REFUSED = "refused"
    """It refuses this account. More requests make it worse."""


@dataclass(frozen=True, slots=True)
class UpdateReply:
    """Response of the DynDNS server.

    Args:
        status: its meaning.
        text: the response, or why there is none; for messages.
        code: the DynDNS2 return code of an error, such as `badauth`; empty for any other response.
    """

    status: UpdateStatus
    text: str
    code: str = ""


@dataclass(frozen=True, slots=True)
class Alarm:
    """A problem that an operator should solve.

    Args:
        key: identifies the alarm as long as it lasts.
        text: the message.
    """

    key: str
    text: str


class Action(enum.StrEnum):
    """The checker's next action for a generic name."""

    STAY = "stay"
    WAIT = "wait"
    READ_CLUSTER = "read"
    TAKE_LEASE = "lease"
    SEND_UPDATE = "send"
    RELEASE_LEASE = "release"


@dataclass(frozen=True, slots=True)
class CompletedMove:
    """A move of a generic name that DNS has confirmed. `at` is its time by the cluster's clock."""

    source: str
    target: str
    why: str
    at: float


@dataclass(frozen=True, slots=True)
class NameMemory:
    """What a checker remembers about a name from one check to the next.

    Args:
        trouble: why the name should move, as a keyword such as `down` or `held`; empty if it should stay.
        trouble_since: since when this reason exists.
        uneven_since: since when the DNS servers differ; None if they do not.
        lease: version of the lease while this checker has it; otherwise 0.
        leased_at: just before the lease was requested.
        target: site to which this checker is moving the name; empty if it is not.
        source: where the name was before.
        why: the reason of the move.
        sent_at: when the last update was sent, until DNS shows it; otherwise None.
        tries: failed updates in a row.
        not_before: when the next update may be sent.
        wait: the reason to wait until then.
        lock: seconds during which the other checkers must not send an update either. It is written into the lease.
        blocked: fingerprint of the DynDNS account whose last update had no effect. A changed account is tried at once.
        sends: when the latest updates were sent.
        last: this checker's last completed move.
        futile: the number of refused or ineffective updates since the name last pointed to a working site.
    """

    trouble: str = ""
    trouble_since: float = NEVER
    uneven_since: float | None = None
    lease: int = 0
    leased_at: float = NEVER
    target: str = ""
    source: str = ""
    why: str = ""
    sent_at: float | None = None
    tries: int = 0
    not_before: float = NEVER
    wait: str = ""
    lock: float = 0.0
    blocked: str = ""
    sends: tuple[float, ...] = ()
    last: CompletedMove | None = None
    futile: int = 0


@dataclass(frozen=True, slots=True)
class Decision:
    """What to do with a name.

    Args:
        action: the next step.
        why: the reason, for messages.
        memory: what to remember.
        target: the new site, for TAKE_LEASE and SEND_UPDATE.
        lease: what to write, for TAKE_LEASE and RELEASE_LEASE.
        cas: the version that the lease must still have.
        alarms: problems that an operator should solve.
        completed: a move that has just been completed.
    """

    action: Action
    why: str
    memory: NameMemory
    target: str = ""
    lease: Lease | None = None
    cas: int = 0
    alarms: tuple[Alarm, ...] = ()
    completed: CompletedMove | None = None
