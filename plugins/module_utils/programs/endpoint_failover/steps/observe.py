"""Probes the sites and looks up the names."""

from __future__ import annotations

from collections.abc import Generator
from typing import Any

from .. import decide
from ..checker import Checker
from ..effects import Effect, PublishView
from ..model import ProbeStatus, SiteStatus


def begin(checker: Checker, now: float) -> None:
    """Record the start of a check. If the previous check was long ago, reset the counts of passed and failed probes."""
    memory, rules = checker.memory, checker.settings.rules
    pause = now - memory.checked_at if memory.checked_at is not None else 0.0
    if not 0 <= pause <= rules.view_ttl:
        memory.scores = {name: decide.reset_after_pause(scores) for name, scores in memory.scores.items()}
        memory.alert = True
    memory.checked_at = now


def observe(checker: Checker, now: float) -> Generator[Effect, Any, None]:
    """Probe the sites that are due, look up the names, and update the probe history."""
    memory = checker.memory
    due = _due_sites(checker, now)
    checker.outcomes = {}
    ping = _may_ping(checker, now)
    observation = yield from checker.observe(due, tuple(name.name for name in checker.settings.names), ping=ping)
    if ping and not checker.has_new_failure() and _is_report_due(checker, now, standby=observation.standby):
        stamp = yield PublishView(checker.view(), _next_site(checker))
        checker.record_write(stamp)
        if stamp is None:  # the active node answers, but may be unable to write
            due, ping = tuple(checker.settings.sites), False
            yield from checker.observe(due, ())
    rest = tuple(site for site in checker.settings.sites if site not in due)
    if rest and (checker.has_new_failure() or not checker.usable_sites()):
        # Only a comparison with the other sites shows whether one site is at fault, or the whole cluster.
        yield from checker.observe(rest, (), ping=ping)
    checker.outcomes = {name: decide.without_other_clusters(outcomes) for name, outcomes in checker.outcomes.items()}
    if any(outcome.serves for _, outcome in checker.results()):
        memory.served_at = now
    elif now - memory.served_at > checker.settings.rules.view_ttl:
        memory.scores = {name: decide.reset_after_outage(scores) for name, scores in memory.scores.items()}
    for name, outcomes in checker.outcomes.items():
        old = memory.scores.get(name, {})
        # An alias can fail at all sites while the cluster serves, for example before its port is opened.
        cluster_serves = name in {alias.name for alias in checker.settings.aliases} and memory.served_at == now
        memory.scores[name] = decide.score(
            old, outcomes, checker.settings.rules, checker.clock(), cluster_serves=cluster_serves
        )
        memory.outcomes.setdefault(name, {}).update(outcomes)
        if not ping:
            memory.checked.update(dict.fromkeys(outcomes, now))
    memory.identity = any(outcome.kind is ProbeStatus.FORBIDDEN for _, outcome in checker.results())


def _may_ping(checker: Checker, now: float) -> bool:
    """Whether pings can replace test writes: all sites are healthy, and each committed a write within `idle_interval`."""
    memory = checker.memory
    return not (memory.alert or memory.identity) and all(
        checker.status(name.name, site) is SiteStatus.UP and not _is_write_due(checker, site, now)
        for name in checker.settings.probed
        for site in checker.settings.sites
    )


def _next_site(checker: Checker) -> tuple[str, ...]:
    """Return the site through which to write the next report, if any. Rotate, so that each pinged site gets test writes."""
    sites = checker.usable_sites()
    checker.turn += 1
    return (sites[checker.turn % len(sites)],) if sites else ()


def _is_write_due(checker: Checker, site: str, now: float) -> bool:
    return now - checker.memory.checked.get(site, float("-inf")) >= checker.settings.rules.idle_interval


def _is_report_due(checker: Checker, now: float, *, standby: bool) -> bool:
    """Whether this checker must write its report in a check that otherwise only pings.

    On the active node it always must, so that fence.py can detect failing writes.
    """
    rules = checker.settings.rules
    age_at_next_check = now + rules.interval - checker.reported_at
    return not standby or checker.view() != checker.reported or age_at_next_check > rules.view_ttl / 2


def _due_sites(checker: Checker, now: float) -> tuple[str, ...]:
    memory = checker.memory
    with_name = {site for place in memory.places.values() for site in place.places}
    return tuple(
        site
        for site in checker.settings.sites
        if memory.alert
        or site in with_name
        or any(checker.status(name.name, site) is SiteStatus.DOWN for name in checker.settings.probed)
        or _is_write_due(checker, site, now)
    )
