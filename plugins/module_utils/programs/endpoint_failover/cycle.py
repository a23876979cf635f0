"""One check of the service: observe, read the cluster, decide, act.

A check performs no I/O itself. It is a generator that yields I/O requests (effects) and receives their results. So the same
steps run on real servers (loop.py) and in a simulation of several checkers (simulation/service.py).
"""

from __future__ import annotations

from collections.abc import Generator
from typing import Any

from . import downtimes
from .checker import Checker
from .effects import Effect
from .steps.alarms import find_alarms, report_alarms
from .steps.exchange import exchange_views
from .steps.fence import fence
from .steps.move import process_name
from .steps.observe import begin, observe
from .steps.step_down import step_down
from .steps.trial_update import try_updates


def check(checker: Checker) -> Generator[Effect, Any, float]:
    """Run one failover check: probe the sites, move generic names if necessary, and report alarms.

    Yields:
        Effects. The caller carries them out and sends back their results.

    Returns:
        Time from the start of this check to the start of the next one, in seconds.
    """
    began = checker.clock()
    checker.cluster_read = False
    begin(checker, began)
    yield from observe(checker, began)
    yield from exchange_views(checker)
    alarms = [*checker.run_alarms, *find_alarms(checker)]
    for name in checker.settings.names:
        decision = yield from process_name(checker, name)
        alarms.extend(decision.alarms)
        checker.memory.last[name.name] = decision.why
    alarms.extend((yield from try_updates(checker)))
    alarms.extend((yield from fence(checker)))
    yield from step_down(checker)
    yield from report_alarms(checker, downtimes.alarms(alarms, checker.settings, checker.memory, checker.clock()))
    checker.memory.alert = checker.is_unclear()
    return checker.settings.rules.retry if checker.memory.alert else checker.settings.rules.interval
