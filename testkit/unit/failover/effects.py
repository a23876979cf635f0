"""A mock environment for one check, and filters for its I/O requests ("effects")."""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import cycle
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.checker import Checker
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.effects import (
    Effect,
    Notify,
    Observation,
    Observe,
    Pause,
    PublishView,
    ReadSharedState,
    SendUpdate,
    SharedState,
    WriteLease,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.memory import Memory
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import (
    DnsAnswer,
    Hold,
    Lease,
    ProbeResult,
    ProbeStatus,
    SiteStatus,
    UpdateReply,
    UpdateStatus,
    View,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Settings
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.simulation.faults import (
    SITES,
    default_settings,
)

NAME, SECOND = "vault.services.test", "secrets.test"
EPOCH = 1_800_000_000.0
OK, DEAD = ProbeResult(ProbeStatus.OK), ProbeResult(ProbeStatus.SITE_FAULT, "refused")
GOOD = UpdateReply(UpdateStatus.SENT, "good")


@dataclass
class FakeEnvironment:
    """A mock environment that records a check's I/O requests ("effects") and returns configured results.

    The results do not depend on each other, in contrast to simulation/service.py.

    Args:
        outcomes: site → result of its probe.
        place: DNS server → site of the name; None: it does not answer.
        views: checker → sites that it reports as down. Each reading has a new version.
        silent: checkers that no longer write reports.
        standby: whether the node of the checker is a standby.
        stalled: whether pings succeed at all sites, whatever `outcomes` has for writes.
        holds: site → hold.
        held_since: site → when its hold was stored.
        lease: lease of every name, and its version.
        leased: whether a lease can be taken.
        readable: whether the cluster can be read.
        reply: response of the DynDNS server.
        arrives: whether DNS gets the updates.
        takes: type of effect → duration of the next one in seconds.
    """

    outcomes: dict[str, ProbeResult] = field(default_factory=lambda: dict.fromkeys(SITES, OK))
    place: dict[str, str | None] = field(default_factory=lambda: {"primary": "infn", "secondary": "infn"})
    views: dict[str, set[str]] = field(default_factory=dict)
    silent: set[str] = field(default_factory=set)
    holds: dict[str, Hold] = field(default_factory=dict)
    held_since: dict[str, float] = field(default_factory=dict)
    lease: tuple[Lease | None, int] = (None, 0)
    standby: bool = True
    stalled: bool = False
    leased: bool = True
    readable: bool = True
    reply: UpdateReply = GOOD
    arrives: bool = True
    takes: dict[type, float] = field(default_factory=dict)
    now: float = 1000.0
    reads: int = 0
    effects: list[Effect] = field(default_factory=list)

    def checker(self, observer: str = "iisas", names: int = 1, **changes: Any) -> Checker:
        settings = replace(default_settings(names)[observer], **changes)
        return Checker(settings, Memory(), lambda: self.now)

    def check(self, checker: Checker) -> float:
        """Run one check, record its effects in `effects`, and return the seconds until the next check."""
        self.effects = []
        running, result = cycle.check(checker), None
        while True:
            try:
                effect = running.send(result)
            except StopIteration as end:
                return float(end.value)
            self.effects.append(effect)
            result = self.answer(effect, checker.settings)
            self.now += self.takes.pop(type(effect), 0.0)

    def answer(self, effect: Effect, settings: Settings) -> Any:
        result: Any = None
        match effect:
            case Observe():
                result = self.look(effect, settings)
            case PublishView():
                result = EPOCH + self.now if any(self.outcomes[site] == OK for site in effect.via) else None
            case ReadSharedState():
                result = self.shared(settings, effect) if self.readable else None
            case WriteLease():
                self.lease = (effect.lease, self.lease[1] + 1) if self.leased else self.lease
                result = self.lease[1] if self.leased else 0
            case SendUpdate():
                if self.arrives and self.reply is GOOD:
                    self.place = dict.fromkeys(self.place, effect.site)
                result = self.reply
            case Pause():
                self.now += effect.seconds
        return result

    def look(self, effect: Observe, settings: Settings) -> Observation:
        found = {site: OK if self.stalled and effect.view is None else self.outcomes[site] for site in effect.sites}
        answers = {
            name: tuple(
                DnsAnswer(server, error="no answer") if site is None else DnsAnswer(server, (settings.sites[site].address,))
                for server, site in self.place.items()
            )
            for name in effect.names
        }
        stamp = EPOCH + self.now if effect.view and any(each.kind is ProbeStatus.OK for each in found.values()) else None
        return Observation(
            {name.name: found for name in settings.names} if effect.sites else {}, answers, stamp, self.standby
        )

    def shared(self, settings: Settings, effect: ReadSharedState) -> SharedState:
        self.reads += 1
        views = {}
        for other in settings.others:
            down = self.views.get(other, set())
            standings = {site: SiteStatus.DOWN if site in down else SiteStatus.UP for site in SITES}
            view = View({name.name: standings for name in settings.names})
            views[other] = (view, 1 if other in self.silent else self.reads)
        return SharedState(views, dict(self.holds), dict.fromkeys(effect.names, self.lease), (), self.held_since)

    def pass_checks(self, checker: Checker, number: int) -> list[Effect]:
        """Make checks when they are due. Return all effects."""
        found = []
        for _ in range(number):
            began = self.now
            wait = self.check(checker)
            found += self.effects
            self.now = max(self.now, began + wait)
        return found

    def kinds(self) -> list[str]:
        return [type(effect).__name__ for effect in self.effects]


def only(kind: type, effects: Sequence[Effect]) -> list[Any]:
    return [effect for effect in effects if isinstance(effect, kind)]


def reported(effects: Sequence[Effect], event: str) -> list[str]:
    return [effect.text for effect in only(Notify, effects) if effect.event == event]
