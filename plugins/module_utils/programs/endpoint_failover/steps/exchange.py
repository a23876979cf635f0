"""Exchanges reports with the other checkers, through the cluster."""

from __future__ import annotations

from collections.abc import Generator
from typing import Any

from ..checker import Checker
from ..effects import Effect, PublishView
from ..model import SiteStatus


def exchange_views(checker: Checker) -> Generator[Effect, Any, None]:
    """Exchange reports with the other checkers while a fault or move is unresolved. Otherwise, read theirs periodically."""
    now = checker.clock()
    if not checker.usable_sites() or checker.is_outdated():
        return
    if checker.is_unclear():
        # Publish again, because the stored report is from before this check.
        checker.record_write((yield PublishView(checker.view(), checker.usable_sites())))
    elif now - checker.memory.shared_at < _report_read_interval(checker):
        return
    yield from checker.read_cluster()


def _report_read_interval(checker: Checker) -> float:
    """Return the seconds between reads of the other checkers' reports, while checks run at their normal rate.

    The interval is shorter while a name may have to move, because only fresh reports count as votes. If the DynDNS server
    rejects an update, a move can stay pending after the period of frequent checks (ALERT_DURATION) has ended.
    """
    memory, rules = checker.memory, checker.settings.rules
    views = [checker.view(), *(watched.value for watched in memory.views.values() if watched.value is not None)]
    move_pending = any(
        view.status(item, site) is SiteStatus.DOWN
        for name, place in memory.places.items()
        for item in (name, *checker.settings.aliases_of(name))
        for site in place.places
        for view in views
    ) or any(item.trouble for item in memory.names.values())
    return min(rules.shared_interval, rules.view_ttl / 2) if move_pending else rules.shared_interval
