"""Reads the reports of the failover checkers, which `endpoint-failover status --json` prints."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from typing import Any, TypeVar

Report = Mapping[str, Any]
R = TypeVar("R", bound=Report)

# Maximum age of a report in seconds. A checker makes a check every few seconds.
FRESH = 20.0
# The author (`by`) of holds that a rolling restart sets. If the restart is interrupted, an operator must act on them.
ROLLING_RESTART = "the rolling restart"


def report_in(result: Mapping[str, Any]) -> Report | None:
    """Return the checker's report from a task result; None if there is none, for example because it cannot start."""
    try:
        report = json.loads(result.get("stdout") or "")
    except ValueError:
        return None
    return report if isinstance(report, dict) else None


def fresh(reports: Iterable[R | None]) -> list[R]:
    """Return the reports that are at most `FRESH` seconds old."""
    return [report for report in reports if report and report.get("age") is not None and report["age"] <= FRESH]


def freshest(reports: Iterable[R | None]) -> R | None:
    """Return the most reliable fresh report; None if there is none.

    Two kinds of failover checker rank last: one that gets HTTP 403 from the cluster, because its holds and leases are stale,
    and one that has just started, because it does not know yet which sites serve.

    Args:
        reports: report of each host; None for a host without one.
    """
    return min(fresh(reports), key=_reliability_sort_key, default=None)


def _reliability_sort_key(report: Report) -> tuple[bool, int, float]:
    return not report.get("identity", True), _unknown_count(report), float(report["age"])


def _unknown_count(report: Report) -> int:
    """Return the number of (site, generic name) pairs whose serving state is still unknown."""
    return sum(probe["serving"] is None for site in report["sites"].values() for probe in site["names"].values())


def serves(report: Report, site: str, name: str) -> bool:
    """Return whether a site counts as serving a generic name, and also passed the latest probe."""
    probe = report["sites"][site]["names"][name]
    return probe["serving"] is True and not probe["why"]


def cname_problem(name: str, target: str) -> str:
    """Return cause and remedy for a name that must be moved, but is a CNAME."""
    return (
        f"{name} is a CNAME to {target} in DNS, so no update can move it. Declare it with alias_of in endpoint_names and "
        "run egi.secrets.site, or have the CNAME replaced by an A record."
    )


def holds(report: Report | None) -> dict[str, dict[str, Any]]:
    """Return the held sites, each with `by`, `until` and `why`."""
    sites = report["sites"] if report else {}
    return {site: dict(state["hold"]) for site, state in sites.items() if state["hold"]}
