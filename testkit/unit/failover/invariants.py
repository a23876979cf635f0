"""Invariants of every simulation. They use the real state of the simulated service, not the checkers' view."""

import random
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.bookings import Booking
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.effects import Notify
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import UpdateStatus
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Settings
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.simulation.faults import Fault, apply
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.simulation.service import (
    SimulatedService,
)

HELD = "never to a held site"
SERVING = "never to a site that does not serve"
CANDIDATE = "never to a site that is no candidate"
FLAPPING = "no flapping"
FIGHTING = "no fighting"
LOCK = "the lock is waited out"
RATE = "the rate is bounded"
NEEDED = "no update that is not needed"
BOUND = "within a bound at a serving site"
FENCE = "only a stalled leader that others can replace is fenced"
STALLED = "a leader that cannot write is stopped"

# A checker cannot be blamed for missing a change within this many seconds before its update.
DECISION_GRACE = 2.0
# Checkers learn the active node's clock from their last write, so they may notice a change this many seconds late.
CLOCK_LAG = 4.0
# A failure may move a name for this many seconds: the time for `fall` checks and for the exchange of reports.
FAILURE_WINDOW = 15.0
# A site that was down for AWAY seconds while others served must pass `rise` checks before a name may move to it. Clocks run
# at different speeds, so the invariant requires only the fraction SHARE of the time that these checks take.
AWAY, SHARE = 20.0, 0.9
# In seconds. A site without a name is probed only every `idle_interval` (30 s). A checker can miss a shorter outage.
UNNOTICED_OUTAGE = 35.0
# If nothing has changed for this many seconds, a name moves at most once.
QUIET_PERIOD = 20.0
# Seconds for which the DynDNS server refuses all updates of a locked domain.
LOCKED = 120.0
RATE_WINDOW = 600.0
# Seconds without changes after which a name must point to a serving site: normally, after a domain lock or lost updates,
# and after a refusal. The transfer to the secondary takes additional time.
BOUND_NORMAL, BOUND_TROUBLE, BOUND_REFUSED = 60.0, 420.0, 1300.0
# At the end, the correct state must last for this many seconds.
STABLE_PERIOD = 12.0


class InvariantError(AssertionError):
    """An invariant is broken.

    Args:
        invariant: its name.
        text: what happened.
    """

    def __init__(self, invariant: str, text: str) -> None:
        super().__init__(f"{invariant}: {text}")
        self.invariant = invariant


@dataclass
class TimedCondition:
    """A condition, and when it was last true and last false."""

    now: bool
    yes: float = float("-inf")
    no: float = float("-inf")

    def become(self, so: bool, at: float) -> None:
        if self.now:
            self.yes = at
        else:
            self.no = at
        self.now = so

    def within(self, so: bool, at: float, seconds: float) -> bool:
        """Return whether the condition had the value `so` at any time in the last `seconds`."""
        return self.now == so or at - (self.yes if so else self.no) <= seconds


@dataclass
class Invariants:
    """A Monitor that raises InvariantError.

    Attributes:
        only: the only invariant to check; empty: all.
        updates: number of updates sent.
        moves: number of updates that moved a name.
        most: largest number of updates that are needed, if known.
        trouble: whether the DynDNS server ever locked the domain, refused, did not answer, or reported a false success.
        refused: whether it ever refused a checker's account.
        wiped: events in which a checker started without its saved state.
    """

    only: str = ""
    updates: int = 0
    moves: int = 0
    most: float = float("inf")
    trouble: bool = False
    refused: bool = False
    wiped: Sequence[Fault] = ()
    _serves: dict[str, TimedCondition] = field(default_factory=dict)
    _sees: dict[tuple[str, str], TimedCondition] = field(default_factory=dict)
    _alive: dict[str, TimedCondition] = field(default_factory=dict)
    _locked: dict[str, tuple[float, str]] = field(default_factory=dict)  # checker → when, and for which name
    _away: dict[str, tuple[float, float]] = field(default_factory=dict)
    _back: dict[str, float] = field(default_factory=dict)
    _named: dict[str, bool] = field(default_factory=dict)  # site → whether a name pointed to it when it failed
    _missed_by: dict[str, set[str]] = field(default_factory=dict)
    _held: set[str] = field(default_factory=set)
    _released: dict[str, float] = field(default_factory=dict)
    _state: tuple[object, ...] = ()
    _changed_at: float = 0.0
    _clock: tuple[str, float] = ("", 0.0)
    _clock_at: float = float("-inf")
    _moved_at: dict[str, list[float]] = field(default_factory=lambda: defaultdict(list))
    _sent_at: dict[tuple[str, str], list[float]] = field(default_factory=lambda: defaultdict(list))
    _fenceable: dict[str, TimedCondition] = field(default_factory=dict)
    _bookings: dict[Booking, float] = field(default_factory=dict)  # booking → when it was cancelled
    _some_served: float = 0.0
    _at: float = 0.0

    def changed(self, service: SimulatedService) -> None:
        now = service.now
        if any(truth.now for truth in self._serves.values()):
            self._some_served += now - self._at
        self._at = now
        for site in service.sites:
            serves = service.serves(site)
            self._come_and_go(service, site, serves, now)
            self._serves.setdefault(site, TimedCondition(serves)).become(serves, now)
            for observer in service.processes:
                sees = service.sees(observer, site)
                self._sees.setdefault((observer, site), TimedCondition(sees)).become(sees, now)
            # The role of a node without a valid certificate is unknown. It is not fenced, and does not count as a standby.
            at = service.sites[site]
            stalled = service.leader == site and at.server in ("stalled", "slow") and at.certificate
            others = sum(
                service.is_voter(other) and service.linked(site, other) and service.sites[other].certificate
                for other in service.sites
                if other != site
            )
            fenceable = stalled and 2 * others > len(service.sites)
            self._fenceable.setdefault(site, TimedCondition(fenceable)).become(fenceable, now)
        clock = (service.leader, service.clock_skew.get(service.leader, 0.0))
        if clock != self._clock:
            self._clock, self._clock_at = clock, now
        self._released.update(dict.fromkeys(self._held - set(service.holds), now))
        self._held = set(service.holds)
        self._bookings = {each: min(at, now) for each, at in self._bookings.items()}
        self._bookings |= dict.fromkeys(service.bookings, float("inf"))
        for observer, process in service.processes.items():
            # A checker that the cluster refuses cannot report.
            alive = process.is_running and observer not in service.revoked
            self._alive.setdefault(observer, TimedCondition(alive)).become(alive, now)
        state = (
            *(truth.now for truth in (*self._sees.values(), *self._alive.values())),
            *((site, hold, service.is_held(site)) for site, hold in service.holds.items()),  # a hold can expire
            *((booking, self._is_booked(service, booking.site)) for booking in service.bookings),
            service.primary.state,
            service.secondary.state,
            service.dyndns,
            *sorted(service.revoked),
            self._clock,
        )
        if state != self._state:
            self._state, self._changed_at = state, now

    def _come_and_go(self, service: SimulatedService, site: str, serves: bool, now: float) -> None:
        before = self._serves.get(site)
        if before is None or before.now == serves:
            return
        if not serves:
            self._away[site] = (now, self._some_served)
            self._named[site] = site in service.primary.records.values()
        elif self._some_served - self._away[site][1] >= AWAY:
            self._back[site] = now
            can_be_missed = not self._named[site] and now - self._away[site][0] < UNNOTICED_OUTAGE
            self._missed_by[site] = {
                observer
                for observer, process in service.processes.items()
                if can_be_missed
                and all(last[site].serves for last in process.checker.memory.outcomes.values() if site in last)
            }

    def sent(self, service: SimulatedService, observer: str, name: str, target: str) -> None:
        self.updates += 1
        self.changed(service)  # a booking may have begun
        now = service.now
        event = f"at {now:.2f} s {observer} sends {name} to {target}"
        hold = service.holds.get(target)
        if hold is not None and service.is_held(target) and now - max(hold[1], self._clock_at) > CLOCK_LAG:
            self._broken(HELD, event)
        if not self._serves[target].within(True, now, DECISION_GRACE):
            self._broken(SERVING, event)
        if target not in service.settings[observer].name(name).candidates:
            self._broken(CANDIDATE, event)
        rules = service.settings[observer].rules
        back = SHARE * (rules.rise - 1) * rules.retry
        too_soon = now - self._back.get(target, float("-inf")) < back
        if too_soon and self._serves[target].now and observer not in self._missed_by[target]:
            self._broken(FLAPPING, f"{event}, which came back {now - self._back[target]:.2f} s ago")
        locked_at, locked_name = self._locked.get(observer, (float("-inf"), ""))
        # A checker that has lost its state learns of a domain lock only from the lease, and only for that name.
        knows = name == locked_name or not any(each.who == observer and locked_at < each.at < now for each in self.wiped)
        if knows and now - locked_at < LOCKED:
            self._broken(LOCK, event)
        self._count(service, observer, name, event)
        place = service.primary.records[name]
        calm = [at for at in self._moved_at[name] if at - self._changed_at > QUIET_PERIOD]
        if calm and place != target and not self.trouble:
            self._broken(FIGHTING, f"{event}, and nothing has happened since it was moved to {place}")
        if service.primary.up and self._may_stay(service, name, place):
            self._broken(NEEDED, f"{event}, and it was well at {place}")
        if self.updates > self.most:
            self._broken(NEEDED, f"{event}, the {self.updates}th where {self.most} would do")

    def _broken(self, invariant: str, text: str) -> None:
        if self.only in ("", invariant):
            raise InvariantError(invariant, text)

    def _count(self, service: SimulatedService, observer: str, name: str, event: str) -> None:
        sent = self._sent_at[observer, name]
        sent.append(service.now)
        lately = [at for at in sent if service.now - at < RATE_WINDOW]
        most = service.settings[observer].rules.max_sends
        if len(lately) > most:
            self._broken(RATE, f"{event}, the {len(lately)}th in ten minutes")

    def _is_booked(self, service: SimulatedService, site: str) -> bool:
        now, unsure = service.cluster_now(), service.now - self._clock_at < CLOCK_LAG
        return any(
            each.site == site
            and service.now - cancelled < DECISION_GRACE
            and (unsure or each.overlaps(now - CLOCK_LAG, now + CLOCK_LAG))
            for each, cancelled in self._bookings.items()
        )

    def _may_stay(self, service: SimulatedService, name: str, place: str) -> bool:
        now = service.now
        some = next(iter(service.settings.values()))
        hold, _ = service.holds.get(place, (None, 0.0))
        held = hold is not None and (hold.until == 0 or hold.until > service.cluster_now() - DECISION_GRACE)
        held = held or (hold is not None and now - self._clock_at < CLOCK_LAG) or self._is_booked(service, place)
        if (
            place not in some.name(name).candidates
            or held
            or now - self._released.get(place, float("-inf")) < DECISION_GRACE
        ):
            return False
        observers = [observer for observer, truth in self._alive.items() if truth.within(True, now, FAILURE_WINDOW)]
        lost = [
            observer
            for observer in observers
            if self._sees[observer, place].within(False, now, FAILURE_WINDOW)
            # Sometimes so many requests are lost in a row that the site counts as down.
            or sum(now - at <= FAILURE_WINDOW for at in service.losses.get((observer, place), ())) >= some.rules.fall
        ]
        alive = [observer for observer, truth in self._alive.items() if truth.now]
        return 2 * len(lost) <= len(alive)

    def answered(self, service: SimulatedService, observer: str, name: str, consequence: UpdateStatus) -> None:
        if consequence is not UpdateStatus.SENT or service.dyndns != "up":
            self.trouble = True
        self.refused |= consequence is UpdateStatus.REFUSED
        if consequence is UpdateStatus.LOCKED:
            self._locked[observer] = (service.now, name)

    def moved(self, service: SimulatedService, name: str, source: str, target: str) -> None:
        self.moves += 1
        self._moved_at[name].append(service.now)

    def notified(self, service: SimulatedService, observer: str, event: Notify) -> None:
        if event.event == "fence" and not self._fenceable[observer].within(True, service.now, FAILURE_WINDOW):
            self._broken(FENCE, f"at {service.now:.2f} s {observer}: {event.text}")

    def at_rest(self, service: SimulatedService) -> None:
        """Check the final state, after a time without changes."""
        for site, process in service.processes.items():
            if process.is_running and self._fenceable[site].now:
                self._broken(STALLED, f"at {service.now:.0f} s {site} leads and commits nothing")
        transfers = service.secondary.takes_updates and service.linked(service.primary_at, service.secondary_at)
        for observer, settings in service.settings.items():
            for name in settings.names:
                target = self._should_be(service, observer, name.name)
                place = service.primary.records[name.name]
                fine = place in name.candidates and service.serves(place) and not service.is_held(place)
                if target and not fine:
                    text = f"at {service.now:.0f} s {name.name} is at {place}, and {observer} could move it to {target}"
                    self._broken(BOUND, text)
                if transfers and service.primary.up and service.secondary.records != service.primary.records:
                    self._broken(BOUND, "the secondary was left behind")

    def come_to_rest(self, service: SimulatedService) -> None:
        """Continue without changes until the state is correct and stays so. Fail if that takes too long."""
        began = service.now
        calm_since: float | None = None
        while True:
            service.run(service.now + 2.0)
            service.monitor.changed(service)
            try:
                self.at_rest(service)
            except InvariantError:
                calm_since = None
                bound = BOUND_REFUSED if self.refused else BOUND_TROUBLE if self.trouble else BOUND_NORMAL
                if service.now - began >= bound + service.lag:
                    raise
            else:
                calm_since = service.now if calm_since is None else calm_since
                if service.now - calm_since >= STABLE_PERIOD:
                    return

    def _should_be(self, service: SimulatedService, observer: str, name: str) -> str:
        """Return a site to which a checker should have moved a name; empty if it could not."""
        able = (
            service.processes[observer].is_running
            and service.dyndns == "up"
            and service.primary.takes_updates
            # With an outdated secondary, the DynDNS server responds that nothing has to change.
            and service.secondary.state != "refuses updates"
            and observer not in service.revoked
            and service.linked(observer, service.primary_at)
        )
        writers = [
            each
            for each, process in service.processes.items()
            if process.is_running and each not in service.revoked and any(service.sees(each, s) for s in service.sites)
        ]
        if not able or observer not in writers:
            return ""
        for site in service.settings[observer].name(name).candidates:
            lost = sum(not service.sees(each, site) for each in writers)
            if service.sees(observer, site) and not service.is_held(site) and 2 * lost <= len(writers):
                return site
        return ""


def play(
    history: Sequence[Fault],
    settings: dict[str, Settings],
    seed: int,
    *,
    most: float = float("inf"),
    only: str = "",
    **service_settings: float,
) -> Invariants:
    """Simulate a history and the time after it, and check the invariants.

    Args:
        history: faults.
        settings: site → settings of its checker.
        seed: seed of all random numbers.
        most: largest number of updates that are needed, if known.
        only: the only invariant to check; empty: all.
        service_settings: fields of the SimulatedService.

    Raises:
        InvariantError: an invariant is broken.
    """
    rng = random.Random(seed)  # noqa: S311  # a simulation, not a secret
    judge = Invariants(most=most, only=only, wiped=[each for each in history if each.to == "started without memory"])
    service = SimulatedService.make(settings, rng, judge, rng.choice(("infn", "ifca")))
    for key, value in service_settings.items():
        setattr(service, key, value)
    for fault in history:
        service.schedule(fault.at, lambda fault=fault: apply(service, fault))  # type: ignore[misc]
    service.run(max((fault.at for fault in history), default=0.0))
    service.loss = service.answer_loss = 0.0
    judge.come_to_rest(service)
    return judge
