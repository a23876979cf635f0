"""The secrets of teams, if the inventory declares a team."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TypedDict

from ...node import pages
from ..facts import Facts, rule
from ..model import (
    CONTROLLER,
    FOUND,
    HOST,
    SERVICE,
    WARNING,
    Check,
    Finding,
    Source,
)


class TeamProblem(TypedDict):
    """A problem that team-watch has found."""

    alert: str
    what: str


class TeamReport(TypedDict):
    """The last run of team-watch on a node."""

    surveyed: float
    problems: list[TeamProblem]


SOURCE = Source(
    "teams", "cat /var/lib/team-watch/report.json", TeamReport, variable="team_secrets_teams", unit="team-watch.timer"
)
_MAX_REPORT_AGE = 1800  # seconds

# fmt: off
DUE = Check("TeamSecretDue", WARNING, SERVICE, pages.TEAMS, "A team's secret must be rotated soon.",
    "Ask the team to replace the secret that the status names.",
    labels=("what",), routine=True)
# The delay gives a newly declared host time to store its first password.
ROOT = Check("TeamRootPasswordOld", WARNING, SERVICE, pages.TEAMS, "A team's host does not rotate its root password.",
    "Ask the team to read `journalctl -u team-host` on the host, and to check that it can reach the service.",
    delay="15m", labels=("what",))
PERMISSIONS = Check("TeamRightsChanged", WARNING, SERVICE, pages.TEAMS,
    "A team's permissions were changed, or an approval was bypassed, in the last hour.",
    "Ask the team and the operators whether the change was agreed. If not, treat this as a security incident.",
    labels=("what",))
STOPPED = Check("TeamWatchStopped", WARNING, HOST, pages.TEAMS,
    f"team-watch has not worked for {_MAX_REPORT_AGE // 60} min.",
    "Read `journalctl -u team-watch` on the node. If the node is new or the cluster was restored, run `egi.secrets.site`.",
    delay="5m", caused_by=(SOURCE.unit, "team-watch.service"), promql=f"""{FOUND} or on (instance)
    (up{{job="secrets"}} == 1 unless on (instance) secrets_team_watch_timestamp_seconds)
    and on () secrets_team_watch_timestamp_seconds""")
BYPASS = Check("TeamBypassPossible", WARNING, SERVICE, pages.TEAMS,
    "A policy makes it possible to bypass a team's approval.",
    "Remove that permission from the policy that the status names.",
    why_not_local=CONTROLLER)
# fmt: on


@rule(DUE, ROOT, PERMISSIONS, STOPPED)
def findings(facts: Facts) -> Iterator[Finding]:
    """Yield the problems that team-watch reports on the nodes."""
    by_alert = {check.alert: check for check in (DUE, ROOT, PERMISSIONS)}
    for name, report in facts.printed(SOURCE).items():
        if report:
            yield from (by_alert.get(problem["alert"], PERMISSIONS).found(problem["what"]) for problem in report["problems"])
        if not report or facts.now(name) - report["surveyed"] > _MAX_REPORT_AGE:
            text = f"{name} does not watch the secrets of teams. See `journalctl -u team-watch` there"
            yield STOPPED.found(f"{text}, or run egi.secrets.deploy.teams.", name)
