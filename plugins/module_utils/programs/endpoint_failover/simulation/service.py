"""Simulates the service for the checkers: sites, network, Raft, KV store, DNS, DynDNS, and the checkers' processes.

Delays were measured on real servers (docs/failover.md). The simulation knows nothing about decisions: it carries out the
checkers' effects with delays, and may lose them. All random numbers come from one seed, so a run can be repeated.
"""

from __future__ import annotations

import heapq
import random
from collections.abc import Callable, Generator, Iterable
from dataclasses import dataclass, field, fields, replace
from functools import partial
from typing import Any, Protocol

from ....common.quorum import is_majority
from .. import cycle
from ..bookings import Booking
from ..checker import Checker
from ..effects import (
    Effect,
    Fence,
    Notify,
    Observation,
    Observe,
    Pause,
    PublishView,
    ReadSharedState,
    SendUpdate,
    SharedState,
    StepDown,
    WriteLease,
)
from ..memory import Memory
from ..model import DnsAnswer, Hold, ProbeResult, ProbeStatus, UpdateReply, UpdateStatus, View
from ..settings import Settings

# Start of the cluster's clock, seconds since the epoch.
EPOCH = 1_800_000_000.0
# Measured durations in seconds: an election, a refused connection, a write, a DNS query, a DynDNS update.
ELECTION = (1.5, 3.5)
REFUSED = 0.002
WRITE = (0.005, 0.15)
DNS = (0.001, 0.04)
UPDATE = (0.008, 0.05)
# Seconds: how long the DynDNS server locks the domain after a failed update, and its delay while the secondary is down.
DOMAIN_LOCK_SECONDS = 120.0
SLOW_UPDATE_SECONDS = 2.0
# Duration of a write on a laggy server (a fraction of the timeout), and of a query to a slow DNS server (seconds).
LAGGY_TIMEOUT_FRACTION = (0.3, 0.95)
SLOW_DNS_SECONDS = (0.3, 1.2)
# Seconds: how long before a booked downtime the drain begins, and how long the downtime lasts.
DRAIN_AHEAD, DOWNTIME = 60, 600

# Server states. A stalled server has full audit devices, so it commits nothing while active. A slow one responds after the
# timeout, and a laggy one just before it.
SERVERS = ("ok", "dead", "hung", "sealed", "stalled", "slow", "laggy")
NAMESERVERS = ("up", "down", "slow", "refuses updates")
# DynDNS server states. "refuses" rejects the credentials; "forgets" responds with "good" but changes nothing.
DYNDNS = ("up", "down", "hung", "refuses", "forgets")


class Monitor(Protocol):
    """The callbacks that the simulation invokes for its events."""

    def changed(self, service: SimulatedService) -> None:
        """Something has changed that may affect which sites serve."""

    def sent(self, service: SimulatedService, observer: str, name: str, target: str) -> None:
        """The DynDNS server has received an update, and has not processed it yet."""

    def answered(self, service: SimulatedService, observer: str, name: str, consequence: UpdateStatus) -> None:
        """The DynDNS server has answered an update."""

    def moved(self, service: SimulatedService, name: str, source: str, target: str) -> None:
        """The primary DNS server now points a name to another site."""

    def notified(self, service: SimulatedService, observer: str, event: Notify) -> None:
        """A checker has reported an event."""


@dataclass(slots=True)
class SiteState:
    """A site: state of its server (see SERVERS), whether its host is up, whether its certificate is valid."""

    server: str = "ok"
    power: bool = True
    certificate: bool = True


@dataclass(slots=True)
class Process:
    """A simulated checker process. Its clock is `now` * `rate` + `offset`. `waiting` resumes it after a suspension."""

    checker: Checker
    offset: float
    rate: float
    alive: bool = True
    frozen: bool = False
    waiting: Callable[[], None] | None = None
    life: int = 0
    running: Generator[Effect, Any, float] | None = None
    began: float = 0.0
    saved: Memory | None = None

    @property
    def is_running(self) -> bool:
        """Whether the process is alive and not suspended."""
        return self.alive and not self.frozen


@dataclass(slots=True)
class Nameserver:
    """A DNS server: name → site, and its state (see NAMESERVERS)."""

    records: dict[str, str]
    state: str = "up"

    @property
    def up(self) -> bool:
        """Whether this DNS server answers queries."""
        return self.state != "down"

    @property
    def takes_updates(self) -> bool:
        """Whether an update or a transfer can change its records."""
        return self.up and self.state != "refuses updates"


def _copy(memory: Memory) -> Memory:
    """Copy a checker's state, so that later checks cannot change it. Everything but its dictionaries is immutable."""
    copied = replace(memory)
    for attribute in fields(memory):
        value = getattr(memory, attribute.name)
        if isinstance(value, dict):
            setattr(copied, attribute.name, {key: dict(v) if isinstance(v, dict) else v for key, v in value.items()})
    return copied


@dataclass(slots=True)
class SimulatedService:
    """The simulated service.

    Args:
        settings: site → settings of its checker.
        rng: source of all random numbers.
        monitor: is called for each event.
        primary_at: site of the DNS primary and of the DynDNS server.
        secondary_at: site of the DNS secondary.
        loss: the fraction of requests that are lost.
        answer_loss: the fraction of writes and updates that are carried out, but whose response is lost.
        lag: longest time until the secondary has a change, in seconds.
    """

    settings: dict[str, Settings]
    rng: random.Random
    monitor: Monitor
    primary_at: str = "iisas"
    secondary_at: str = "ifca"
    loss: float = 0.0
    answer_loss: float = 0.0
    lag: float = 0.05
    now: float = 0.0
    sites: dict[str, SiteState] = field(default_factory=dict)
    cuts: set[tuple[str, str]] = field(default_factory=set)
    leader: str = ""
    store: dict[str, tuple[Any, int]] = field(default_factory=dict)
    holds: dict[str, tuple[Hold, float]] = field(default_factory=dict)
    bookings: tuple[Booking, ...] = ()
    primary: Nameserver = field(default_factory=lambda: Nameserver({}))
    secondary: Nameserver = field(default_factory=lambda: Nameserver({}))
    dyndns: str = "up"
    locked_until: float = 0.0
    revoked: set[str] = field(default_factory=set)
    losses: dict[tuple[str, str], list[float]] = field(default_factory=dict)
    clock_skew: dict[str, float] = field(default_factory=dict)
    processes: dict[str, Process] = field(default_factory=dict)
    _heap: list[tuple[float, int, Callable[[], None]]] = field(default_factory=list)
    _count: int = 0
    _election: int = 0

    @classmethod
    def make(cls, settings: dict[str, Settings], rng: random.Random, monitor: Monitor, at: str) -> SimulatedService:
        """Return a service without faults, with all names at the site `at`."""
        service = cls(settings, rng, monitor)
        first = next(iter(settings.values()))
        names = {name.name: at for name in first.names}
        service.sites = {site: SiteState() for site in first.sites}
        service.primary, service.secondary = Nameserver(dict(names)), Nameserver(dict(names))
        service.leader = rng.choice(list(first.sites))
        service.clock_skew = {site: rng.uniform(-2, 2) for site in first.sites}
        for observer, site_settings in settings.items():
            offset, rate = rng.uniform(0, 1e5), rng.uniform(0.998, 1.002)
            checker = Checker(site_settings, Memory(), lambda: 0.0)
            process = Process(checker, offset, rate)
            checker.clock = service._clock_of(process)
            service.processes[observer] = process
            service.schedule(rng.uniform(0, 2), partial(service._start, process, process.life))
        monitor.changed(service)
        return service

    def _clock_of(self, process: Process) -> Callable[[], float]:
        return lambda: self.now * process.rate + process.offset

    # --- time

    def schedule(self, delay: float, action: Callable[[], None]) -> None:
        """Call `action` after `delay` seconds."""
        self._count += 1
        heapq.heappush(self._heap, (self.now + delay, self._count, action))

    def run(self, until: float) -> None:
        """Run until the simulated time `until`, in seconds."""
        heap = self._heap
        while heap and heap[0][0] <= until:
            self.now, _, action = heapq.heappop(heap)
            action()
        self.now = until

    # --- state

    def linked(self, one: str, other: str) -> bool:
        """Whether TCP works between two sites, which needs both directions."""
        return one == other or ((one, other) not in self.cuts and (other, one) not in self.cuts)

    def is_voter(self, site: str) -> bool:
        """Whether a site's server takes part in Raft."""
        state = self.sites[site]
        return state.power and state.server in ("ok", "stalled", "slow", "laggy")

    def _can_be_active(self, site: str) -> bool:
        peers = sum(self.is_voter(other) and self.linked(site, other) for other in self.sites)
        return self.is_voter(site) and is_majority(peers, len(self.sites))

    def commits(self, site: str, *, or_stalls: bool = False) -> bool:
        """Whether a write through a site would commit in time. With `or_stalls`, a stalled leader also counts as success."""
        leader = self.leader
        return (
            bool(leader)
            and self.is_voter(site)
            and self.sites[site].server != "slow"
            and self.sites[leader].server in (("ok", "laggy", "stalled") if or_stalls else ("ok", "laggy"))
            and self.linked(site, leader)
        )

    def serves(self, site: str) -> bool:
        """Whether a user could write a secret through a site now."""
        return self.sites[site].certificate and self.commits(site)

    def sees(self, observer: str, site: str) -> bool:
        """Whether `site` serves, and the checker at `observer` can reach it."""
        return self.linked(observer, site) and self.serves(site)

    def cluster_now(self) -> float:
        """Return the time of the active node, seconds since the epoch."""
        return EPOCH + self.now + self.clock_skew.get(self.leader, 0.0)

    def is_held(self, site: str) -> bool:
        """Whether a site is held now."""
        hold, _ = self.holds.get(site, (None, 0.0))
        return hold is not None and (hold.until == 0 or hold.until > self.cluster_now())

    # --- faults

    def update_leader(self) -> None:
        """Start an election if there is no working leader. Call this after injecting or repairing a fault."""
        if self.leader and not self._can_be_active(self.leader):
            self.leader = ""
        if not self.leader:
            self._election += 1
            number = self._election
            self.schedule(self.rng.uniform(*ELECTION), lambda: self._elect(number))
        self.monitor.changed(self)

    def _elect(self, number: int) -> None:
        if number != self._election or self.leader:
            return
        eligible = [site for site in self.sites if self._can_be_active(site)]
        if eligible:
            self.leader = self.rng.choice(eligible)
            self.monitor.changed(self)

    def cut(self, links: Iterable[tuple[str, str]], ways: tuple[bool, ...]) -> None:
        """Cut network links. `ways` has two flags: cut the forward and the reverse direction. If empty, restore both."""
        for one, other in links:
            self.cuts -= {(one, other), (other, one)}
            self.cuts |= {way for way, is_cut in zip(((one, other), (other, one)), ways, strict=False) if is_cut}

    def restart_checker(self, observer: str, to: str) -> None:
        """Kill, freeze or start a checker.

        Args:
            observer: site of the checker.
            to: `killed`; `frozen` (its open requests are still carried out); `started` (with the state that it saved after
                its last complete check); `started without memory`.
        """
        process = self.processes[observer]
        if to == "killed":
            process.alive, process.running = False, None
            process.frozen, process.waiting = False, None
            process.life += 1
        elif to == "frozen":
            process.frozen = process.alive
        elif process.frozen:
            process.frozen = False
            if process.waiting is not None:
                self.schedule(0.0, process.waiting)
            process.waiting = None
        elif not process.alive:
            kept = None if to == "started without memory" else process.saved
            process.checker.memory = Memory() if kept is None else _copy(kept)
            process.alive = True
            self._start(process, process.life)

    def hold(self, site: str, seconds: float | None) -> None:
        """Put a hold on a site for `seconds`. 0 holds it until it is released, and None releases it."""
        if seconds is None:
            self.holds.pop(site, None)
            return
        until = self.cluster_now() + seconds if seconds else 0.0
        self.holds[site] = (Hold(until, "operator", "drained"), self.now)

    def book(self, site: str, ahead: float | None) -> None:
        """Replace any booking with a downtime that starts in `ahead` seconds. None cancels the booking."""
        self.bookings = ()
        if ahead is not None:
            start = round(self.cluster_now() + ahead)
            self.bookings = (Booking(site, start - DRAIN_AHEAD, start, start + DOWNTIME, "operator", "downtime"),)

    # --- the checkers

    def _start(self, process: Process, life: int) -> None:
        if life != process.life:
            return
        if process.frozen:
            process.waiting = lambda: self._start(process, life)
            return
        process.began = self.now
        process.running = cycle.check(process.checker)
        self._resume(process, life, None)

    def _resume(self, process: Process, life: int, result: Any) -> None:  # noqa: ANN401  # the type varies by effect
        if life != process.life or process.running is None:
            return
        if process.frozen:
            process.waiting = lambda: self._resume(process, life, result)
            return
        try:
            effect = process.running.send(result)
        except StopIteration as end:
            process.saved = _copy(process.checker.memory)
            wait = max(0.01, process.began + float(end.value) - self.now)
            self.schedule(wait, lambda: self._start(process, life))
            return
        self._carry_out(process, life, effect)

    def _carry_out(self, process: Process, life: int, effect: Effect) -> None:
        observer = process.checker.settings.observer

        def respond(delay: float, result: Any) -> None:  # noqa: ANN401
            self.schedule(delay, lambda: self._resume(process, life, result))

        match effect:
            case Observe():
                delay, observation = self._observe(observer, effect)
                respond(delay, observation)
            case PublishView():
                done = any(self._write(observer, site, f"views/{observer}", effect.view) for site in effect.via)
                respond(self._request_time(observer, effect.via, done), self.cluster_now() if done else None)
            case ReadSharedState():
                # Like the real client, read the holds first, so they may be older than the rest of the result.
                held = dict(self.holds)
                self.schedule(self._latency(WRITE), lambda: respond(*self._read(observer, effect, held)))
            case WriteLease():
                self.schedule(self._latency(WRITE), lambda: respond(*self._lease(observer, effect)))
            case SendUpdate():
                self.schedule(self._latency(UPDATE), lambda: respond(*self._update(observer, effect)))
            case Pause():
                respond(effect.seconds, None)
            case Fence():
                self.sites[observer].server = "dead"
                self.update_leader()
                respond(0.0, None)
            case StepDown():
                respond(0.0, self._step_down(observer))
            case Notify():
                self.monitor.notified(self, observer, effect)
                respond(0.0, None)

    def _step_down(self, observer: str) -> bool:
        if observer != self.leader or observer in self.revoked or not self.serves(observer):
            return False
        # Raft hands the leadership over without an election.
        eligible = [site for site in self.sites if site != observer and self._can_be_active(site)]
        self.leader = self.rng.choice(eligible or [""])
        self.update_leader()
        return True

    def _latency(self, bounds: tuple[float, float]) -> float:
        return self.rng.uniform(*bounds)

    def _request_time(self, observer: str, via: tuple[str, ...], done: bool) -> float:
        """Return the duration of a request that was tried through several sites, in seconds."""
        timeout = self.settings[observer].rules.timeout
        return self._response_time(via[0], timeout) if done and via else max(1, len(via)) * timeout

    def _response_time(self, site: str, timeout: float) -> float:
        """Return the duration of a write through a site, in seconds."""
        laggy = "laggy" in (self.sites[site].server, self.sites[self.leader].server if self.leader else "")
        return timeout * self._latency(LAGGY_TIMEOUT_FRACTION) if laggy else self._latency(WRITE)

    def _observe(self, observer: str, effect: Observe) -> tuple[float, Observation]:
        settings = self.settings[observer]
        longest, stamp = 0.001, None
        results: dict[str, ProbeResult] = {}
        for site in effect.sites:
            duration, outcome = self._probe(observer, site, effect.view)
            longest = max(longest, duration)
            results[site] = outcome
            if outcome.kind is ProbeStatus.OK and effect.view is not None:
                stamp = self.cluster_now()
        answers = {}
        for name in effect.names:
            dns_answers = []
            for server, at, state in (
                ("primary", self.primary_at, self.primary),
                ("secondary", self.secondary_at, self.secondary),
            ):
                duration = self._latency(SLOW_DNS_SECONDS if state.state == "slow" else DNS)
                reached = state.up and self.linked(observer, at) and self.rng.random() >= self.loss
                if reached and duration <= settings.rules.dns_timeout:
                    longest = max(longest, duration)
                    site = state.records.get(name, "")
                    dns_answers.append(DnsAnswer(server, (settings.sites[site].address,) if site else ()))
                else:
                    longest = max(longest, settings.rules.dns_timeout)
                    dns_answers.append(DnsAnswer(server, (), "no answer"))
            answers[name] = tuple(dns_answers)
        outcomes = {name.name: dict(results) for name in settings.names} if effect.sites else {}
        return longest, Observation(outcomes, answers, stamp, standby=self.is_voter(observer) and observer != self.leader)

    def _probe(self, observer: str, site: str, view: View | None) -> tuple[float, ProbeResult]:
        timeout = self.settings[observer].rules.timeout
        fault = self._fault(observer, site, timeout)
        if fault is not None:
            return fault
        role = "active" if site == self.leader else "standby"
        if view is None and self.commits(site, or_stalls=True):
            return self._response_time(site, timeout), ProbeResult(ProbeStatus.OK)
        if not self.commits(site):
            duration = (
                0.05 if self.leader and self.sites[self.leader].server == "stalled" else self.rng.choice((0.02, timeout))
            )
            return duration, ProbeResult(ProbeStatus.WRITE_FAILED, "write failed", role)
        duration = self._response_time(site, timeout)
        if observer in self.revoked:
            return duration, ProbeResult(ProbeStatus.FORBIDDEN, "403")
        if not self._write(observer, site, f"views/{observer}", view):
            return timeout, ProbeResult(ProbeStatus.WRITE_FAILED, "no answer", role)
        return duration, ProbeResult(ProbeStatus.OK)

    def _fault(self, observer: str, site: str, timeout: float) -> tuple[float, ProbeResult] | None:
        """Return duration and result of a probe if the site itself is at fault."""
        state = self.sites[site]
        cut = not state.power or not self.linked(observer, site) or self._lost(observer, site, self.loss)
        faults = (
            (cut, timeout, "no answer"),
            (state.server == "dead", REFUSED, "refused"),
            (state.server == "hung", timeout, "TLS: no answer"),
            (not state.certificate, 0.01, "certificate has expired"),
            (state.server == "sealed", 0.01, "sealed"),
        )
        return next(
            ((duration, ProbeResult(ProbeStatus.SITE_FAULT, reason)) for applies, duration, reason in faults if applies),
            None,
        )

    def _write(self, observer: str, site: str, key: str, value: Any) -> bool:  # noqa: ANN401
        """Simulate a KV write through a site. Return whether it was committed and its response arrived."""
        if observer in self.revoked or not self.sees(observer, site):
            return False
        self.store[key] = (value, self.store.get(key, (None, 0))[1] + 1)
        return not self._lost(observer, site, self.answer_loss)

    def _read(
        self, observer: str, effect: ReadSharedState, held: dict[str, tuple[Hold, float]]
    ) -> tuple[float, SharedState | None]:
        """Simulate a read of the shared state, and return its duration and result. `held` has the holds read earlier."""
        settings = self.settings[observer]
        for number, site in enumerate(effect.via):
            if observer in self.revoked or not self.sees(observer, site) or self._lost(observer, site, self.loss):
                continue
            shared = SharedState(
                views={other: self.store.get(f"views/{other}", (None, 0)) for other in settings.others},
                holds={held_site: hold for held_site, (hold, _) in held.items()},
                leases={name: self.store.get(f"lease/{name}", (None, 0)) for name in effect.names},
                bookings=self.bookings,
            )
            timeout = settings.rules.timeout
            return number * timeout + self._response_time(site, timeout), shared
        return self._request_time(observer, effect.via, done=False), None

    def _lost(self, observer: str, site: str, share: float) -> bool:
        """Whether a request or its response is lost. Nothing is lost within a site."""
        lost = observer != site and self.rng.random() < share
        if lost:
            self.losses.setdefault((observer, site), []).append(self.now)
        return lost

    def _lease(self, observer: str, effect: WriteLease) -> tuple[float, int]:
        key, timeout = f"lease/{effect.name}", self.settings[observer].rules.timeout
        if not self.sees(observer, effect.site) or self._lost(observer, effect.site, self.loss):
            return timeout, 0
        duration, version = self._response_time(effect.site, timeout), self.store.get(key, (None, 0))[1]
        if observer in self.revoked or version != effect.cas:
            return duration, 0
        self.store[key] = (effect.lease, version + 1)
        if self.rng.random() < self.answer_loss:
            return timeout, 0  # the write succeeded but its response is lost, so the checker's lease version is now stale
        return duration, version + 1

    # --- DNS and DynDNS

    def _update(self, observer: str, effect: SendUpdate) -> tuple[float, UpdateReply]:
        timeout = self.settings[observer].rules.dyndns_timeout
        if self.dyndns == "down" and self.linked(observer, self.primary_at):
            return REFUSED, UpdateReply(UpdateStatus.RETRY, "refused")
        if self.dyndns in ("down", "hung") or not self.linked(observer, self.primary_at) or self.rng.random() < self.loss:
            return timeout, UpdateReply(UpdateStatus.RETRY, "no answer")
        self.monitor.sent(self, observer, effect.name, effect.site)
        duration, reply = self._handle(effect)
        if self.rng.random() < self.answer_loss or duration > timeout:
            duration, reply = timeout, UpdateReply(UpdateStatus.RETRY, "no answer")
        self.monitor.answered(self, observer, effect.name, reply.status)
        return duration, reply

    def _handle(self, effect: SendUpdate) -> tuple[float, UpdateReply]:
        """Process an update like nsupdate.info: read the current address from the *secondary*, then update the primary."""
        if self.dyndns == "refuses":
            return 0.01, UpdateReply(UpdateStatus.REFUSED, "badauth")
        if self.dyndns == "forgets":
            return 0.01, UpdateReply(UpdateStatus.SENT, "good")
        if self.now < self.locked_until:
            return 0.01, UpdateReply(UpdateStatus.LOCKED, "dnserr")
        reachable = self.secondary.up and self.linked(self.primary_at, self.secondary_at)
        duration = 0.01 if reachable else SLOW_UPDATE_SECONDS
        if not self.primary.takes_updates:
            self.locked_until = self.now + DOMAIN_LOCK_SECONDS
            return duration + SLOW_UPDATE_SECONDS, UpdateReply(UpdateStatus.LOCKED, "dnserr")
        compared = self.secondary if reachable else self.primary
        if compared.records.get(effect.name) == effect.site:
            return duration, UpdateReply(UpdateStatus.UNCHANGED, "nochg")
        source = self.primary.records.get(effect.name, "")
        self.primary.records[effect.name] = effect.site
        if source != effect.site:
            self.monitor.moved(self, effect.name, source, effect.site)
            self.schedule(self.rng.uniform(0.003, self.lag), self._transfer_zone)
        return duration, UpdateReply(UpdateStatus.SENT, "good")

    def _transfer_zone(self) -> None:
        """Transfer the zone to the secondary, and repeat that until it works."""
        if self.primary.up and self.secondary.takes_updates and self.linked(self.primary_at, self.secondary_at):
            self.secondary.records = dict(self.primary.records)
        else:
            self.schedule(1.0, self._transfer_zone)
