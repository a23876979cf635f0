"""Sends the test updates that verify the DynDNS accounts. trials.py has their rules."""

from __future__ import annotations

from collections.abc import Generator
from typing import Any

from .. import decide, trials
from ..checker import Checker
from ..effects import Effect, SendUpdate, WriteLease
from ..model import Alarm, NameMemory, SiteStatus, UpdateReply
from ..settings import Name

# Seconds between two attempts to take the lease for a test update.
TRIAL_REPEAT = 5.0


def try_updates(checker: Checker) -> Generator[Effect, Any, list[Alarm]]:
    """Send at most one test update that is due. Return the alarms about failed test updates."""
    memory, names = checker.memory, checker.settings.names
    for name, account in checker.accounts.items():
        if memory.accounts.get(name, account) != account:
            memory.trials_wanted[name] = checker.clock()
    memory.accounts = dict(checker.accounts)
    for generic in names:
        if _is_test_due(checker, generic) and _is_stable(checker, generic) and not checker.dry_run:
            yield from _try_update(checker, generic)
            break
    return [alarm for generic in names for alarm in trials.alarms(generic.name, trials.of(memory.lease(generic.name)))]


def _is_test_due(checker: Checker, name: Name) -> bool:
    memory, now = checker.memory, checker.clock()
    if name.name not in checker.may_try or name.name not in memory.leases or memory.cluster_offset is None:
        return False
    last, wanted = trials.of(memory.lease(name.name)), memory.trials_wanted.get(name.name)
    # Drop the request for a test update if another checker has sent one since.
    if wanted is not None and wanted <= last.tried - memory.cluster_offset <= now:
        del memory.trials_wanted[name.name]
    return (
        (name.name in memory.trials_wanted or trials.is_due(last, now + memory.cluster_offset))
        and trials.is_free(memory.leases[name.name], checker.settings.rules, now)
        and now - checker.trial_at.get(name.name, float("-inf")) >= TRIAL_REPEAT
    )


def _is_stable(checker: Checker, name: Name) -> bool:
    """Whether a test update is safe: all DNS servers point the name to a working site, and no move is pending."""
    place, state = checker.memory.places.get(name.name), checker.memory.names.get(name.name, NameMemory())
    return (
        place is not None
        and not place.silent
        and place.agreed in checker.usable_sites()
        and checker.status(name.name, place.agreed) is SiteStatus.UP
        and not (state.trouble or checker.clock() < state.not_before or checker.is_unclear() or checker.is_outdated())
    )


def _try_update(checker: Checker, name: Name) -> Generator[Effect, Any, None]:
    """Send a test update that sets the name's current address again. Hold the lease, so that it cannot undo a move."""
    memory, rules, asked_at = checker.memory, checker.settings.rules, checker.clock()
    old, place = memory.leases[name.name], memory.places[name.name]
    site, checker.trial_at[name.name] = place.places[0], asked_at
    taken = trials.lease_during_test(old.value, checker.settings.observer, site, asked_at + (memory.cluster_offset or 0.0))
    version: int = yield WriteLease(name.name, taken, old.version, site)
    if not version:
        yield from checker.read_cluster()
        return
    memory.leases[name.name] = decide.watch(old, taken, version, asked_at)
    yield from checker.observe((), (name.name,))  # a move may have ended since the last lookup
    reply: UpdateReply | None = None
    in_time = checker.clock() - asked_at < rules.lease_time - rules.dyndns_timeout - decide.LEASE_MARGIN
    if in_time and memory.places[name.name] == place:
        reply = yield SendUpdate(name.name, site)
        memory.trials_wanted.pop(name.name, None)
    final_lease = trials.lease_after_test(old.value, taken, reply, rules)
    for via in checker.usable_sites():
        if released := (yield WriteLease(name.name, final_lease, version, via)):
            memory.leases[name.name] = decide.watch(memory.leases[name.name], final_lease, released, checker.clock())
            return
