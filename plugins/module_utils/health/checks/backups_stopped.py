"""A backup outage on all hosts.

A node sees only the backups that it sends and receives. So the alert fires only if all serving nodes agree.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ...node import pages
from ...node.backup_dates import is_future
from ..facts import Facts, rule
from ..model import CRITICAL, FOUND, METRIC, SERVICE, Check, Finding
from ..nodes import NOT_ASKED
from ..reports.backups import BackupReport
from .backups import GRACE, MISSED, arrival, past_backups
from .units import stable_seconds

_INTERVALS = MISSED + 1
_TIMER = "secrets-backup.timer"

# fmt: off
STOPPED = Check("BackupsStopped", CRITICAL, SERVICE, pages.BACKUP,
    f"No node has verified a backup for {_INTERVALS} times backup_interval and {GRACE / 60:g} min, or the backup program "
    f"runs on none. The check pauses for {GRACE / 60:g} min after a restart or an election.",
    "Read `journalctl -u secrets-backup` on the nodes, and fix the error that it shows. Then run "
    "`egi.secrets.operate.take_backup`.",
    delay="5m", promql=f"""{FOUND} unless on ()
    ({METRIC}{{check="BackupsStopped"}} == 0 and on (instance) vault_core_unsealed == 1)""")
# fmt: on


@rule(STOPPED)
def backup_outage(facts: Facts) -> Iterator[Finding]:
    """Yield a finding if none of the hosts that were queried reports a recent backup."""
    # After an outage or a restore, all backups are old. The nodes then need time to take and verify a new one.
    if not facts.backups or stable_seconds(facts.states.values()) < GRACE:
        return
    reports = {host: report for host, report in facts.backups.items() if report}
    is_installed = reports or any(_TIMER in units["registered"] for units in facts.units.values())
    if is_installed and not any(_has_recent_backup(report, reports) for report in reports.values()):
        hosts = "No host that was checked" if any(node.state == NOT_ASKED for node in facts.nodes) else "No host"
        yield STOPPED.found(f"{hosts} reports a recent verified backup. Read `journalctl -u secrets-backup` on the nodes.")


def _has_recent_backup(report: BackupReport, hosts_read: Collection[str]) -> bool:
    def is_recent(date: float) -> bool:
        return not is_future(date, report["now"]) and report["now"] - date < _INTERVALS * report["interval"] + GRACE

    if is_recent(report["installed"]):
        return True
    if received := [backup for backup in past_backups(report, report["now"]) if is_recent(arrival(backup)[0])]:
        return any(backup["verified"] for backup in received)
    # Also count backups sent to hosts that were not queried: an off-site host may be the only one that still receives them.
    return any(is_recent(sent["time"]) for host, sent in report["sent"].items() if host not in hosts_read)
