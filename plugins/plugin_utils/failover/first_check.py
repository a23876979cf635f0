"""Judges a checker that the role endpoint_failover has just deployed."""

from collections.abc import Mapping, Sequence
from typing import Any, TypedDict

from ...module_utils.node.checker_reports import fresh, report_in


class FirstCheck(TypedDict):
    """What the report of a checker shows."""

    made: bool  # the checker has just made a check
    unheard: list[str]  # the sites whose checkers it has no report from
    cnames: dict[str, str]  # the generic names that are CNAMEs in DNS, with their targets


def judge_first_check(result: Mapping[str, Any], sites: Sequence[str] = ()) -> FirstCheck:
    """Judge a checker by its report. A checker that has printed no report has made no check, and shows nothing else.

    Args:
        result: of the task that has run `endpoint-failover status --json`.
        sites: the sites of this run. A site that is down is not expected to report.
    """
    report = report_in(result) or {}
    alarms = {alarm["key"] for alarm in report.get("alarms", [])}
    return {
        "made": bool(fresh([report])),
        "unheard": [site for site in sites if f"observer {site}" in alarms],
        "cnames": {name: state["cname"] for name, state in report.get("names", {}).items() if state.get("cname")},
    }
