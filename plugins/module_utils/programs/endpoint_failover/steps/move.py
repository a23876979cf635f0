"""Moves a name as decide.py says: takes the lease, sends the update, and releases the lease."""

from __future__ import annotations

from collections.abc import Generator
from dataclasses import replace
from typing import Any

from .. import decide, trials
from ..checker import Checker
from ..effects import Effect, Notify, Pause, SendUpdate, WriteLease
from ..model import Action, Decision, Lease, NameMemory, Phase, Place, UpdateReply, UpdateStatus
from ..settings import Name

# The number of DNS lookups after an update in the same check, and the seconds between them.
POLLS, POLL_INTERVAL = 8, 0.25
# The maximum number of steps for a name in one check. Taking a lease, an update and releasing the lease are one step each.
MAX_STEPS = 8


def process_name(checker: Checker, name: Name) -> Generator[Effect, Any, Decision]:
    """Decide whether a generic name must move, and perform the steps that are possible now. Return the last decision."""
    decision = _decide(checker, name)
    for _ in range(MAX_STEPS):
        if decision.completed is not None:
            move = decision.completed
            text = f"{name.name} was moved from {move.source} to {move.target}: {move.why}."
            yield Notify("moved", text, {"name": name.name, "from": move.source, "to": move.target, "why": move.why})
        moves = decision.action in (Action.TAKE_LEASE, Action.SEND_UPDATE)
        if moves and checker.is_outdated():
            break
        if moves and checker.dry_run:
            text = f"Would move {name.name} to {decision.target}: {decision.why}."
            yield Notify("would", text, {"name": name.name, "to": decision.target, "why": decision.why})
            break
        can_continue = yield from _step(checker, name, decision)
        if not can_continue:
            break
        decision = _decide(checker, name)
    return decision


def _decide(checker: Checker, name: Name) -> Decision:
    memory = checker.memory
    now = checker.clock()
    decision = decide.decide(
        decide.Situation(
            name=name,
            rules=checker.settings.rules,
            observer=checker.settings.observer,
            sites=tuple(checker.settings.sites),
            now=now,
            cluster_now=now + (memory.cluster_offset or 0.0),
            scores=memory.scores.get(name.name, {}),
            outcomes=checker.outcomes.get(name.name, {}),
            place=memory.places.get(name.name, Place(None, ())),
            memory=memory.names.get(name.name, NameMemory()),
            views=memory.views,
            holds=memory.holds,
            lease=memory.leases.get(name.name) if checker.cluster_read else None,
            account=checker.accounts.get(name.name, ""),
            requested_site=checker.requested_sites.get(name.name, ""),
            aliases={alias: memory.scores.get(alias, {}) for alias in checker.settings.aliases_of(name.name)},
            booked=checker.active_bookings(),
        )
    )
    memory.names[name.name] = decision.memory
    return decision


def _step(checker: Checker, name: Name, decision: Decision) -> Generator[Effect, Any, bool]:
    """Perform the action of a decision. Return whether another action may follow in this check."""
    match decision.action:
        case Action.READ_CLUSTER if checker.usable_sites():
            yield from checker.read_cluster()
            return checker.cluster_read
        case Action.SEND_UPDATE:
            yield from _send_update(checker, name, decision)
            return True
        case Action.TAKE_LEASE if decision.lease is not None:
            return (yield from _take_lease(checker, name, decision, decision.lease))
        case Action.RELEASE_LEASE if decision.lease is not None and checker.usable_sites() and not checker.dry_run:
            return (yield from _release_lease(checker, name, decision, decision.lease))
    return False


def _take_lease(checker: Checker, name: Name, decision: Decision, lease: Lease) -> Generator[Effect, Any, bool]:
    memory, last = checker.memory, checker.memory.lease(name.name)
    # Query DNS again: another checker may have just made this move, and a new lease would overwrite its record of that.
    if last is not None and (last.phase, last.target) == (Phase.DONE, decision.target):
        yield from checker.observe((), (name.name,))
        if memory.places[name.name].agreed == decision.target:
            return True
    lease, asked_at = trials.with_last_result(lease, last), checker.clock()
    # Write the lease through the target site, to verify that this site accepts writes now.
    version: int = yield WriteLease(name.name, lease, decision.cas, decision.target)
    memory.names[name.name] = decide.after_lease(memory.names[name.name], lease, version, asked_at)
    if not version:
        return False
    # Meanwhile another checker may have moved the name, or an operator may have held the site. So read both again.
    yield from checker.observe((), (name.name,))
    checker.cluster_read = False
    yield from checker.read_cluster()
    return checker.cluster_read


def _release_lease(checker: Checker, name: Name, decision: Decision, lease: Lease) -> Generator[Effect, Any, bool]:
    memory, asked_at = checker.memory, checker.clock()
    lease = trials.with_last_result(lease, memory.lease(name.name))
    version: int = yield WriteLease(name.name, lease, decision.cas, checker.usable_sites()[0])
    if not version:
        return False
    memory.names[name.name] = replace(memory.names[name.name], lease=0)
    memory.leases[name.name] = decide.watch(memory.leases.get(name.name), lease, version, asked_at)
    return True


def _send_update(checker: Checker, name: Name, decision: Decision) -> Generator[Effect, Any, None]:
    memory = checker.memory
    reply: UpdateReply = yield SendUpdate(name.name, decision.target)
    account = checker.accounts.get(name.name, "")
    memory.names[name.name] = decide.after_send(memory.names[name.name], reply, checker.clock(), account)
    if reply.status is UpdateStatus.LOCKED:
        for other in checker.settings.names:
            if other is not name and (other.dyndns.url, other.servers) == (name.dyndns.url, name.servers):
                old = memory.names.get(other.name, NameMemory())
                memory.names[other.name] = decide.after_lock(old, reply, checker.clock())
    for _ in range(POLLS):
        yield from checker.observe((), (name.name,))
        if memory.places[name.name].agreed == decision.target or memory.names[name.name].sent_at is None:
            return
        yield Pause(POLL_INTERVAL)
