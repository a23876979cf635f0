"""Clock differences, and Raft TLS keys that were created while a clock was wrong."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping
from itertools import permutations

from ...node import pages
from ..facts import Facts, rule
from ..model import (
    ALL_HOSTS,
    ELSEWHERE,
    HOST,
    SERVICE,
    WARNING,
    Check,
    Finding,
    node_problem,
)
from ..reports.state import NodeState

CLOCK_SECONDS = 1.0  # largest allowed difference between two nodes' clocks, after subtracting the measurement error
MAX_PROMETHEUS_SKEW = 5.0  # largest allowed difference from Prometheus; it includes the duration of the scrape
# Seconds. Ignore a Raft key that is dated less far ahead, because it becomes valid before an operator could react.
_KEY_DATE_TOLERANCE = 300.0

# fmt: off
DIFFER = Check("ClockWrong", WARNING, SERVICE, pages.CLOCK,
    f"The clocks of two nodes differ by more than {CLOCK_SECONDS:g} s.",
    "Run `timedatectl` on both nodes, and repair the time service. Do not restart any server before that.", delay="2m")
PROMETHEUS = Check("ClockDiffersFromPrometheus", WARNING, HOST, pages.CLOCK,
    f"The clock differs from that of Prometheus by more than {MAX_PROMETHEUS_SKEW:g} s.",
    "Run `timedatectl` on this host and on the Prometheus host, and repair the time service.",
    delay="2m", alert_name="SecretsClockWrong", why_not_local=ELSEWHERE,
    promql=f"abs(node_time_seconds{{{ALL_HOSTS}}} - timestamp(node_time_seconds{{{ALL_HOSTS}}})) > {MAX_PROMETHEUS_SKEW:g}")
RAFT_KEY = node_problem("RaftKeyFromFuture", WARNING, pages.CLOCK, "The node has written a Raft key with a future date.",
    "Do not restart any server. Correct the clock, and then choose one of the runbook's repairs.")
# fmt: on


@rule(DIFFER)
def differences(facts: Facts) -> list[Finding]:
    """Return the largest difference between two clocks, if it is too large."""
    return clock_findings(facts.clocks)


@rule(RAFT_KEY)
def raft_keys(facts: Facts) -> Iterator[Finding]:
    """Yield the nodes that have written a Raft key while their clock was ahead."""
    for name, state in facts.states.items():
        yield from raft_key_findings(name, state)


def clock_findings(clocks: Mapping[str, tuple[float, float]]) -> list[Finding]:
    """Return a finding if two clocks differ too much. `clocks` has each node's offset and possible error, in seconds."""
    # Subtract the measurement errors before choosing the worst pair, because a large difference may be only a large error.
    lower_bounds = {
        (behind, ahead): clocks[ahead][0] - clocks[ahead][1] - clocks[behind][0] - clocks[behind][1]
        for behind, ahead in permutations(clocks, 2)
    }
    behind, ahead = max(lower_bounds, key=lower_bounds.__getitem__, default=("", ""))
    if lower_bounds.get((behind, ahead), 0.0) <= CLOCK_SECONDS:
        return []
    difference = clocks[ahead][0] - clocks[behind][0]
    message = f"The clock of {ahead} is {difference:.1f} s ahead of that of {behind}. Start time synchronisation on both."
    return [DIFFER.found(message)]


def raft_key_findings(name: str, state: NodeState) -> list[Finding]:
    """Return a finding if a node has written a Raft key with a future date."""
    date = state.get("raft_key_written")
    if not date or date < state["time"] + _KEY_DATE_TOLERANCE:
        return []
    valid = dt.datetime.fromtimestamp(date, dt.UTC)
    message = (
        f"{name} has written a TLS key for Raft that is valid only from {valid:%Y-%m-%d %H:%M} UTC: its clock was wrong "
        "then, or is wrong now. Do not restart any server: it could not join the others again."
    )
    return [RAFT_KEY.found(message, name)]
