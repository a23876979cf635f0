"""Auto-unseal, if it is enabled."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TypedDict

from ...node import pages
from ..facts import Facts, rule
from ..model import (
    FOUND,
    HOST,
    WARNING,
    Check,
    Finding,
    Source,
)


class UnsealReport(TypedDict):
    """The last run of auto-unseal on a node."""

    time: float
    problems: list[str]
    unseals: int  # in the last hour


SOURCE = Source(
    "auto_unseal",
    "cat /run/auto-unseal/report.json",
    UnsealReport,
    variable="auto_unseal_enabled",
    unit="auto-unseal.service",
)
_MAX_REPORT_AGE = 300  # seconds
_TOO_MANY_UNSEALS = 4  # per hour; a normal run of the playbook update_hosts causes two

# fmt: off
STOPPED = Check("AutoUnsealStopped", WARNING, HOST, pages.AUTO_UNSEAL,
    f"auto-unseal has not run for {_MAX_REPORT_AGE // 60} min.",
    "Read `journalctl -u auto-unseal` on the node. `egi.secrets.site` reinstalls and starts the service.",
    delay="5m", caused_by=(SOURCE.unit,))
PROBLEM = Check("AutoUnsealProblem", WARNING, HOST, pages.AUTO_UNSEAL, "The node may stay sealed after its next restart.",
    "Fix the cause that the status gives. Until then, be ready to unseal the node manually.",
    delay="30m", labels=("what",))
RESTARTS = Check("RepeatedRestarts", WARNING, HOST, pages.AUTO_UNSEAL,
    f"The node has unsealed itself at least {_TOO_MANY_UNSEALS} times in an hour. Find out why it restarts.",
    "Look for crashes and a lack of memory in `journalctl -u openbao -t bao -t systemd` and in the kernel log, and for "
    "reboots in `journalctl --list-boots`. To keep the node sealed after its next restart, run `auto-unseal hold`.",
    promql=f"max_over_time(({FOUND})[10m:15s])")  # the metric has gaps while a host reboots
# fmt: on


@rule(STOPPED, PROBLEM, RESTARTS)
def findings(facts: Facts) -> Iterator[Finding]:
    """Yield a finding for each node whose auto-unseal is stopped or has a problem, or that keeps restarting."""
    for name, report in facts.printed(SOURCE).items():
        if not report or facts.now(name) - report["time"] > _MAX_REPORT_AGE:
            message = f"auto-unseal does not run on {name}. See `journalctl -u auto-unseal` there, or run egi.secrets.site."
            yield STOPPED.found(message, name)
            continue
        # While another node is down or in maintenance, errors about its Tang (key) server are expected.
        if not facts.away:
            yield from (PROBLEM.found(problem, name) for problem in report["problems"])
        if report["unseals"] >= _TOO_MANY_UNSEALS:
            message = f"{name} has unsealed itself {report['unseals']} times in the last hour. Find out why it restarts."
            yield RESTARTS.found(message, name)
