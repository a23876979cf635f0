"""Variants of the failover logic with one deliberate bug each. The invariants must detect every one."""

import random
from collections.abc import Callable, Generator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, replace
from typing import Any
from unittest import mock

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import cycle, decide
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.checker import Checker
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.effects import Fence, Notify, WriteLease
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import (
    NEVER,
    Action,
    Decision,
    Phase,
    ProbeResult,
    ProbeStatus,
    Score,
    SiteStatus,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Rules
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.steps import move
from testkit.unit.failover.invariants import (
    BOUND,
    CANDIDATE,
    FENCE,
    FIGHTING,
    FLAPPING,
    HELD,
    LOCK,
    NEEDED,
    RATE,
    SERVING,
    STALLED,
)
from tests.unit.module_utils.programs.endpoint_failover.simulation import directed


@dataclass(frozen=True)
class Mutant:
    """A wrong decision.

    Args:
        name: the error.
        breaks: the invariant that must find it.
        where: module or class of the replaced function.
        function: name of the function.
        instead: its replacement.
        also: further functions, as (where, function, instead).
        history: kind of directed history that shows the error; None: random ones do.
    """

    name: str
    breaks: str
    where: Any
    function: str
    instead: Callable[..., Any]
    also: tuple[tuple[Any, str, Callable[..., Any]], ...] = ()
    history: Callable[[random.Random], directed.Directed] | None = None

    @contextmanager
    def __call__(self) -> Generator[None]:
        with ExitStack() as stack:
            for where, function, instead in ((self.where, self.function, self.instead), *self.also):
                stack.enter_context(mock.patch.object(where, function, instead))
            yield


_decide, _is_eligible, _place_problem = decide.decide, decide.is_eligible, decide._place_problem
_after_send, _score, _next_step, _target = decide.after_send, decide.score, decide._next_step, decide._target
_reason_to_move, _status, _obstacle = decide._reason_to_move, decide.status_of, decide._obstacle


def _alone(s: decide.Situation, site: str) -> bool:
    return decide.status_of(s.scores.get(site, Score()), s.rules) is SiteStatus.DOWN


def _any_candidate(s: decide.Situation) -> str:
    return next((site for site in s.name.candidates if site not in s.place.places), "")


def _home_again(s: decide.Situation) -> tuple[str, str]:
    first = s.name.candidates[0]
    if s.place.agreed not in (None, first) and decide.is_eligible(s, first):
        return "down", f"{first} is the first choice"
    return _reason_to_move(s)


def _one_failure(
    old: dict[str, Score], outcomes: dict[str, ProbeResult], rules: Rules, now: float, **_: bool
) -> dict[str, Score]:
    return _score(old, outcomes, replace(rules, fall=1), now)


def _standing_at_once(history: Score, rules: Rules) -> SiteStatus:
    return _status(history, replace(rules, fall=1))


def _one_success(
    old: dict[str, Score], outcomes: dict[str, ProbeResult], rules: Rules, now: float, **_: bool
) -> dict[str, Score]:
    return _score(old, outcomes, replace(rules, rise=1), now)


def _every_failure(
    old: dict[str, Score], outcomes: dict[str, ProbeResult], rules: Rules, now: float, **_: bool
) -> dict[str, Score]:
    """Count every failure, and count a site as up after one success."""
    new = {}
    for site, outcome in outcomes.items():
        before = old.get(site, Score())
        if outcome.serves:
            new[site] = decide._count_success(before, replace(rules, rise=1), now)
        else:
            new[site] = decide._count_failure(before, before.fails + 1, outcome.why, rules, now)
    return {**old, **new}


def _no_lease(s: decide.Situation, target: str, why: str, lease: Any, alarms: Any) -> Decision:
    memory = replace(s.memory, target=target, source=s.place.places[0])
    return Decision(Action.SEND_UPDATE, why, memory, target=target, alarms=alarms)


def _trusts_dyndns(s: decide.Situation) -> Decision:
    """Trust the DynDNS server: assume that the last update took effect, and ignore DNS."""
    lease = s.lease.value if s.lease is not None else None
    assumed_target = (
        s.memory.target if s.memory.sent_at is not None else lease.target if lease and lease.phase is Phase.DONE else ""
    )
    return _decide(
        replace(s, place=replace(s.place, primary=assumed_target, places=(assumed_target,))) if assumed_target else s
    )


def _impatient(memory: Any, reply: Any, now: float, account: str) -> Any:
    return replace(_after_send(memory, reply, now, account), not_before=NEVER, lock=0.0)


def _sends_anyway(s: decide.Situation) -> Decision:
    """Send an update every minute without reading DNS, like a simple cron script."""
    decision = _decide(s)
    eligible = next((site for site in s.name.candidates if decide.is_eligible(s, site)), "")
    if decision.action is Action.STAY and eligible and all(s.now - sent > 60 for sent in s.memory.sends):
        return replace(decision, action=Action.SEND_UPDATE, target=eligible)
    return decision


def _respects_leases_for_ever(s: decide.Situation, target: str, why: str, lease: Any, alarms: Any) -> Decision:
    return _next_step(replace(s, rules=replace(s.rules, lease_time=1e9)), target, why, lease, alarms)


def _takes_anywhere(checker: Checker, name: Any, decision: Decision, lease: Any) -> Generator[Any, Any, bool]:
    """Write the lease through any site, so that it does not prove that the target accepts writes."""
    memory, asked_at = checker.memory, checker.clock()
    version: int = yield WriteLease(name.name, lease, decision.cas, checker.usable_sites()[0])
    memory.names[name.name] = decide.after_lease(memory.names[name.name], lease, version, asked_at)
    checker.cluster_read = False
    yield from checker.read_cluster()
    return checker.cluster_read


def _waits_for_all_servers(s: decide.Situation) -> tuple[str, str]:
    return ("", "") if s.place.silent or s.place.agreed is None else _reason_to_move(s)


def _unheld(site: str, holds: Any, cluster_now: float) -> bool:
    return False


def _held_for_ever(site: str, holds: Any, cluster_now: float) -> bool:
    return site in holds


def _everywhere(s: decide.Situation) -> str:
    order = (*s.sites, *s.name.candidates)
    return next((site for site in order if _is_eligible(s, site)), "")


def _never_dead(watched: Any, rules: Any, now: float) -> bool:
    return False


def _no_wait(tries: int, least: float, most: float) -> float:
    return 0.0


def _never_too_many(s: decide.Situation) -> str:
    s = replace(s, memory=replace(s.memory, futile=0))
    return _obstacle(replace(s, memory=replace(s.memory, sends=())))


def _never_fences(checker: Checker) -> Generator[Any, Any, list[Any]]:
    yield from ()
    return []


def _fences_anyway(checker: Checker) -> Generator[Any, Any, list[Any]]:
    """Stop an active node that cannot write, even if the remaining nodes have no quorum."""
    own = checker.outcomes.get(checker.settings.names[0].name, {}).get(checker.settings.observer)
    stalled = own is not None and own.kind is ProbeStatus.WRITE_FAILED and own.role == "active"
    checker.memory.stalled = checker.memory.stalled + 1 if stalled else 0
    if checker.memory.stalled == checker.settings.rules.fence_after:
        yield Fence()
        yield Notify("fence", "Stopped.")
    return []


def _never_late(checker: Checker) -> bool:
    return False


MUTANTS = (
    Mutant("ignores holds", HELD, decide, "is_held", _unheld, history=directed.the_other_is_held),
    Mutant(
        "moves to a site that does not serve",
        SERVING,
        decide,
        "_target",
        _any_candidate,
        also=((move, "_take_lease", _takes_anywhere),),
        history=directed.both_expire,
    ),
    Mutant("moves to a site that is not a candidate", CANDIDATE, decide, "_target", _everywhere),
    Mutant(
        "counts a site as up after one success",
        FLAPPING,
        decide,
        "score",
        _one_success,
        history=directed.comes_back_as_the_other_dies,
    ),
    Mutant(
        "does not wait for the end of the lock", LOCK, decide, "after_send", _impatient, history=directed.updates_are_refused
    ),
    Mutant("needs no majority", NEEDED, decide, "is_down", _alone),
    Mutant(
        "moves at the first failure",
        NEEDED,
        decide,
        "score",
        _one_failure,
        also=((decide, "status_of", _standing_at_once),),
        history=directed.hiccup,
    ),
    Mutant("moves back to the first candidate", NEEDED, decide, "_reason_to_move", _home_again),
    Mutant("sends every minute", NEEDED, decide, "decide", _sends_anyway),
    Mutant(
        "counts failures during an election",
        NEEDED,
        decide,
        "score",
        _every_failure,
        also=((decide, "is_down", _alone),),
        history=directed.election,
    ),
    Mutant("moves without a lease", NEEDED, decide, "_next_step", _no_lease),
    Mutant("trusts the DynDNS server", BOUND, decide, "decide", _trusts_dyndns, history=directed.there_and_back),
    Mutant("never ends a hold", BOUND, decide, "is_held", _held_for_ever, history=directed.hold_runs_out),
    Mutant(
        "never lets a lease expire",
        BOUND,
        decide,
        "_next_step",
        _respects_leases_for_ever,
        history=directed.holder_of_the_lease_dies,
    ),
    Mutant("waits for all DNS servers", BOUND, decide, "_reason_to_move", _waits_for_all_servers),
    Mutant("counts stopped checkers", BOUND, decide, "is_stale", _never_dead, history=directed.most_checkers_are_dead),
    Mutant(
        "needs no majority, and moves names repeatedly", FIGHTING, decide, "is_down", _alone, history=directed.two_are_cut
    ),
    Mutant(
        "has no limit of updates",
        RATE,
        decide,
        "_back_off",
        _no_wait,
        also=((decide, "_obstacle", _never_too_many),),
        history=directed.update_history_is_lost,
    ),
    Mutant(
        "fences without a quorum of others",
        FENCE,
        cycle,
        "fence",
        _fences_anyway,
        history=directed.leader_stalls_and_another_is_off,
    ),
    Mutant("never fences", STALLED, cycle, "fence", _never_fences, history=directed.leader_stalls),
    Mutant(
        "acts on outdated observations",
        NEEDED,
        Checker,
        "is_outdated",
        _never_late,
        history=directed.frozen_alone,
    ),
)
