"""Auto-unseal, if it is enabled."""

from __future__ import annotations

from collections.abc import Iterator

from ...node import pages
from ..facts import Facts
from ..model import (
    FOUND,
    HOST,
    WARNING,
    Check,
    Finding,
    Source,
)

SOURCE = Source("cat /run/auto-unseal/report.json", variable="auto_unseal_enabled", unit="auto-unseal.service")
_FRESH = 300  # seconds
_REPEATED = 4  # in an hour. update_hosts causes two

# fmt: off
STOPPED = Check("AutoUnsealStopped", WARNING, HOST, pages.AUTO_UNSEAL, f"auto-unseal has not run for {_FRESH // 60} min.",
    delay="5m", caused_by=(SOURCE.unit,))
PROBLEM = Check("AutoUnsealProblem", WARNING, HOST, pages.AUTO_UNSEAL, "The node may stay sealed after its next restart.",
    delay="30m", labels=("what",))
RESTARTS = Check("RepeatedRestarts", WARNING, HOST, pages.AUTO_UNSEAL,
    f"The node has unsealed itself at least {_REPEATED} times in an hour. Find out why it restarts.",
    promql=f"max_over_time(({FOUND})[10m:15s])")  # a host that reboots has gaps
# fmt: on


def findings(facts: Facts) -> Iterator[Finding]:
    """Yield what would keep a node sealed, and the nodes that restart again and again."""
    for name, found in facts.printed("auto_unseal").items():
        if facts.now(name) - found.get("time", 0) > _FRESH:
            what = f"auto-unseal does not run on {name}. See `journalctl -u auto-unseal` there, or run egi.secrets.site."
            yield STOPPED.found(what, name)
            continue
        if not facts.away:  # the tang of a node that is away cannot answer
            yield from (PROBLEM.found(each, name) for each in found["problems"])
        if found["unseals"] >= _REPEATED:
            what = f"{name} has unsealed itself {found['unseals']} times in the last hour. Find out why it restarts."
            yield RESTARTS.found(what, name)
