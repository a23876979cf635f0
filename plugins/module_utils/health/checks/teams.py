"""The secrets of teams, if the inventory declares a team."""

from __future__ import annotations

from collections.abc import Iterator

from ...node import pages
from ..facts import Facts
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

SOURCE = Source("cat /var/lib/team-watch/report.json", variable="team_secrets_teams", unit="team-watch.timer")
_FRESH = 1800  # seconds

# fmt: off
DUE = Check("TeamSecretDue", WARNING, SERVICE, pages.TEAMS, "A team's secret must be rotated soon.",
    labels=("what",), routine=True)
# A new host stores its first password after the nodes have learnt of it.
ROOT = Check("TeamRootPasswordOld", WARNING, SERVICE, pages.TEAMS, "A team's host does not rotate its root password.",
    delay="15m", labels=("what",))
RIGHTS = Check("TeamRightsChanged", WARNING, SERVICE, pages.TEAMS,
    "A team's permissions were changed, or an approval was bypassed, in the last hour.", labels=("what",))
STOPPED = Check("TeamWatchStopped", WARNING, HOST, pages.TEAMS, f"team-watch has not worked for {_FRESH // 60} min.",
    delay="5m", caused_by=(SOURCE.unit, "team-watch.service"), promql=f"""{FOUND} or on (instance)
    (up{{job="secrets"}} == 1 unless on (instance) secrets_team_watch_timestamp_seconds)
    and on () secrets_team_watch_timestamp_seconds""")
BYPASS = Check("TeamBypassPossible", WARNING, SERVICE, pages.TEAMS,
    "A policy makes it possible to bypass a team's approval.",
    unseen=CONTROLLER)
# fmt: on


def findings(facts: Facts) -> Iterator[Finding]:
    """Yield the problems that team-watch reports on the nodes."""
    by_alert = {each.alert: each for each in (DUE, ROOT, RIGHTS)}
    for name, found in facts.printed("teams").items():
        yield from (by_alert.get(each["alert"], RIGHTS).found(each["what"]) for each in found.get("problems", ()))
        if facts.now(name) - found.get("surveyed", 0) > _FRESH:
            what = f"{name} does not watch the secrets of teams. See `journalctl -u team-watch` there"
            yield STOPPED.found(f"{what}, or run egi.secrets.deploy.teams.", name)
