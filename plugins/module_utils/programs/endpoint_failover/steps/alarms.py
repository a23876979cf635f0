"""Finds alarms, and reports when they begin and end."""

from __future__ import annotations

from collections.abc import Generator, Iterable
from dataclasses import replace
from typing import Any

from .. import decide
from ..checker import Checker
from ..effects import Effect, Notify
from ..memory import AlarmState
from ..model import Alarm, SiteStatus

# An alarm, or its end, is reported after this many checks: one lost packet must not raise an alarm.
ALARM_CHECKS = 3


def find_alarms(checker: Checker) -> list[Alarm]:
    """Return the alarms about sites, holds, the cluster and the other checkers."""
    memory, settings = checker.memory, checker.settings
    alarms = []
    for name in settings.probed:
        for site, score in memory.scores.get(name.name, {}).items():
            if decide.status_of(score, settings.rules) is SiteStatus.DOWN:
                alarms.append(Alarm(f"site {site} {name.name}", f"{site} does not serve {name.name}: {score.why}."))
    for site in memory.misdated_holds:
        advice = f"Hold the site again, or run egi.secrets.operate.restore_site -e site={site}."
        text = f"The hold of {site} has a date in the future, and is ignored. {advice}"
        alarms.append(Alarm(f"misdated {site}", text))
    if memory.identity:
        alarms.append(
            Alarm(
                "identity",
                "The cluster is available, but refuses this checker (403), so this checker cannot move names. Run "
                "egi.secrets.deploy.failover with an operator's access token: it creates a new secret id.",
            )
        )
    elif checker.outcomes and not checker.usable_sites():
        reasons = {result.why for _, result in checker.results()}
        alarms.append(Alarm("cluster", f"No site accepts a write ({'; '.join(sorted(reasons))}). No name is moved."))
    alarms.extend(
        Alarm(f"observer {observer}", f"The checker at {observer} does not report.")
        for observer, watched in memory.views.items()
        # Test staleness as of the last read, not now. Otherwise the alarm would clear between reads, which can be 30 s
        # apart.
        if decide.is_stale(watched, settings.rules, watched.read_at)
    )
    return alarms


def report_alarms(checker: Checker, alarms: Iterable[Alarm]) -> Generator[Effect, Any, None]:
    """Report alarms that persist for several checks, repeat them every `alarm_repeat`, and report when they clear."""
    memory, now = checker.memory, checker.clock()
    current = {alarm.key: alarm.text for alarm in alarms}
    for key, text in current.items():
        old = memory.alarms.get(key)
        new = AlarmState(text, now) if old is None else replace(old, text=text, seen=old.seen + 1, missed=0)
        due = new.told_at is None or not 0 <= now - new.told_at < checker.settings.rules.alarm_repeat
        if new.seen >= ALARM_CHECKS and due:
            yield Notify("alarm", text, {"alarm": key})
            new = replace(new, told_at=now)
        memory.alarms[key] = new
    for key in [key for key in memory.alarms if key not in current]:
        old = memory.alarms[key]
        if old.missed + 1 < ALARM_CHECKS:
            memory.alarms[key] = replace(old, seen=0 if old.told_at is None else old.seen, missed=old.missed + 1)
            continue
        if old.told_at is not None:
            yield Notify("cleared", f"Resolved: {old.text}", {"alarm": key})
        del memory.alarms[key]
