"""The state of a running failover checker, with helper methods that the steps of a check share."""

from __future__ import annotations

from collections.abc import Callable, Collection, Generator, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from . import decide
from .bookings import Booking
from .effects import Effect, Observation, Observe, ReadSharedState, SharedState
from .memory import Memory
from .model import Alarm, ProbeResult, ProbeStatus, Score, SiteStatus, View
from .settings import Settings

# A fault makes checks more frequent. After this many seconds, they return to the normal interval even if it persists.
ALERT_DURATION = 300.0


@dataclass(slots=True)
class Checker:
    """The checker of one site.

    Args:
        settings: its settings.
        memory: what it remembers. Each check changes it.
        clock: this host's monotonic clock, in seconds.
        dry_run: decide, but send no updates.
        accounts: name → fingerprint of its DynDNS account.
        requested_sites: name → site to which an operator on this node is moving it.
        run_alarms: alarms of the program itself.
        may_try: names that may get a test update, because this node reaches their DynDNS server.
        cluster_read: whether this check has read the shared state.
        turn: the number of reports so far, used to rotate the site through which they are written.
        reported: the report that was last written.
        reported_at: when it was written.
        step_down_at: when a step-down was last considered.
        trial_at: name → when a test update was last attempted.
        outcomes: name → site → result of the probe in this check.
    """

    settings: Settings
    memory: Memory
    clock: Callable[[], float]
    dry_run: bool = False
    accounts: Mapping[str, str] = field(default_factory=dict)
    requested_sites: Mapping[str, str] = field(default_factory=dict)
    run_alarms: Iterable[Alarm] = ()
    may_try: Collection[str] = ()
    cluster_read: bool = False
    turn: int = 0
    reported: View | None = None
    reported_at: float = float("-inf")
    step_down_at: float = float("-inf")
    trial_at: dict[str, float] = field(default_factory=dict)
    outcomes: dict[str, dict[str, ProbeResult]] = field(default_factory=dict)

    def view(self) -> View:
        """Return the report that this checker shares with the other checkers: the status of each site for each name."""
        return View(
            {
                name.name: {site: self.status(name.name, site) for site in self.settings.sites}
                for name in self.settings.probed
            }
        )

    def observe(
        self, sites: tuple[str, ...], names: tuple[str, ...], *, ping: bool = False
    ) -> Generator[Effect, Any, Observation]:
        """Probe sites and look up names. Record the results."""
        observation: Observation = yield Observe(sites, names, None if ping else self.view())
        for name, outcomes in observation.outcomes.items():
            self.outcomes.setdefault(name, {}).update(outcomes)
        for name, answers in observation.answers.items():
            primary = self.settings.name(name).primary
            self.memory.places[name] = decide.place_of(answers, self.settings.site_of, primary)
        self.record_write(observation.stamp)
        return observation

    def record_write(self, stamp: float | None) -> None:
        """Record that the cluster has stored this checker's report at `stamp`. None means that the write failed."""
        if stamp is not None:
            self.memory.cluster_offset = stamp - self.clock()
            self.reported, self.reported_at = self.view(), self.clock()

    def read_cluster(self) -> Generator[Effect, Any, None]:
        """Read the other checkers' reports, and the leases, holds and bookings, from the cluster into `self.memory`."""
        memory, now = self.memory, self.clock()
        shared: SharedState | None = yield ReadSharedState(
            tuple(name.name for name in self.settings.names), self.usable_sites()
        )
        if shared is None:
            return
        for observer, (view, version) in shared.views.items():
            memory.views[observer] = decide.watch(memory.views.get(observer), view, version, now)
        for name, (lease, version) in shared.leases.items():
            memory.leases[name] = decide.watch(memory.leases.get(name), lease, version, now)
        cluster_now = float("inf") if memory.cluster_offset is None else now + memory.cluster_offset
        memory.misdated_holds = tuple(
            site for site, hold in shared.holds.items() if hold.is_misdated(shared.held_since.get(site), cluster_now)
        )
        memory.holds = {site: hold for site, hold in shared.holds.items() if site not in memory.misdated_holds}
        memory.reads_bookings = shared.bookings is not None
        memory.held_since = dict(shared.held_since)
        if shared.bookings is not None:
            memory.bookings = shared.bookings
        memory.shared_at = now
        self.cluster_read = True

    def results(self) -> list[tuple[str, ProbeResult]]:
        """Return this check's probe results as (site, result) pairs. A site appears once for each probed name."""
        return [result for outcomes in self.outcomes.values() for result in outcomes.items()]

    def usable_sites(self) -> tuple[str, ...]:
        """Return the sites through which this checker can use the cluster now, its own site first."""
        usable = {site for site, outcome in self.results() if outcome.kind is ProbeStatus.OK}
        return tuple(site for site in (self.settings.observer, *self.settings.others) if site in usable)

    def status(self, name: str, site: str) -> SiteStatus:
        """Return whether a site serves a name, according to this checker's probes."""
        return decide.status_of(self.memory.scores.get(name, {}).get(site, Score()), self.settings.rules)

    def active_bookings(self) -> dict[str, Booking]:
        """Return the sites that must be drained now, each with its booking."""
        return self.memory.active_bookings(self.clock() + (self.memory.cluster_offset or 0.0))

    def has_new_failure(self) -> bool:
        """Whether a probe of this check failed at a site that is not yet counted as down."""
        return any(
            not outcome.serves and self.status(name, site) is not SiteStatus.DOWN
            for name, outcomes in self.outcomes.items()
            for site, outcome in outcomes.items()
        )

    def is_unclear(self) -> bool:
        """Whether a site's state is uncertain or a move is pending. If so, the next check is sooner and covers all sites."""
        now = self.clock()
        unclear = any(
            self.status(name.name, site) is SiteStatus.UNCLEAR
            for name in self.settings.probed
            for site in self.settings.sites
        )
        moving = any(
            name_memory.lease
            or name_memory.sent_at is not None
            or (name_memory.trouble and now - name_memory.trouble_since < ALERT_DURATION)
            for name_memory in self.memory.names.values()
        )
        at_down_site = any(
            self.status(name, site) is SiteStatus.DOWN and now - self.memory.scores[name][site].since < ALERT_DURATION
            for name, place in self.memory.places.items()
            for site in place.places
            if site in self.settings.sites
        )
        return unclear or moving or at_down_site or bool(self.requested_sites) or self.has_new_failure()

    def is_outdated(self) -> bool:
        """Whether this check's results are too old to act on, as after a suspended process or a slow DynDNS update."""
        began = self.memory.checked_at
        return began is None or self.clock() - began > self.settings.rules.view_ttl
