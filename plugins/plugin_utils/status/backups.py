"""Selects the newest backup, or the one to restore, from the output of `secrets-backup status` on each host."""

from dataclasses import dataclass
from typing import Any

from ...module_utils import values
from ...module_utils.common.backup_errors import BackupError
from ...module_utils.health.checks.backups import Reports, arrival, last_rehearsal, median_time, newest_age, past_backups
from ...module_utils.health.reports.backups import Backup
from ...module_utils.programs.backup import places


@dataclass(frozen=True)
class NewestBackup:
    """The newest verified backup.

    Attributes:
        age: seconds since it was received.
        hosts: the hosts that have verified this backup.
        rehearsed: seconds since the operators' shares last opened a backup; None: never.
    """

    age: float
    hosts: tuple[str, ...]
    rehearsed: float | None = None


def newest_backup(reports: Reports) -> NewestBackup | None:
    """Return the newest verified backup; None if there is none.

    Args:
        reports: host → what `secrets-backup status` prints there; None if it prints nothing.
    """
    ages = {host: age for host, report in reports.items() if report and (age := newest_age(report)) is not None}
    if not ages:
        return None
    verified = {
        host: [backup for backup in past_backups(report, report["now"]) if backup["verified"]]
        for host, report in reports.items()
        if report
    }
    newest = max(verified[min(ages, key=lambda host: ages[host])], key=arrival)
    # Each receiver names and dates its copy by its own clock, so only the time of the snapshot identifies a backup.
    hosts = tuple(host for host, backups in verified.items() if _snapshot_time(newest) in map(_snapshot_time, backups))
    last = last_rehearsal(reports)
    return NewestBackup(min(ages.values()), hosts, median_time(reports) - last["time"] if last else None)


def _snapshot_time(backup: Backup) -> float:
    return backup.get("taken") or backup["received"]


def to_open(reports: Reports, folder: str, before: str) -> dict[str, Any]:
    """Choose the backup that operators will unseal on a temporary server, to restore secrets or rehearse a restore.

    Args:
        reports: member → the output of `secrets-backup status` there.
        folder: the folder whose secrets are restored; empty for a rehearsal.
        before: the newest backup before this time, in UTC, such as `2026-12-18T12:00`. Empty: the newest.

    Returns:
        `host`, the backup's `name`, and whether another operator has opened it: `started`.

    Raises:
        BackupError: another backup is open, or there is no such backup.
    """
    for host, report in reports.items():
        opened = report.get("open") if report else None
        if opened and opened["folder"] == folder and (not before or _until(before) == _until(opened.get("before", ""))):
            return {"host": host, "name": opened["backup"], "started": True}
        if opened:
            what = places.shown(opened["folder"]) if opened["folder"] else "a rehearsal"
            raise BackupError(
                f"Operators have the backup {opened['backup']} open on {host}, for {what}. Finish that first, or end it "
                "there with `systemctl stop secrets-backup-open`"
            )
    _, host, name = _newest(reports, before)
    return {"host": host, "name": name, "started": False}


def _until(before: str) -> float:
    try:
        return values.time(before).timestamp() if before else float("inf")
    except ValueError as error:
        raise BackupError(f"before {error}".rstrip(".")) from None


def _newest(reports: Reports, before: str) -> tuple[float, str, str]:
    """Return (arrival time, host, name) of the newest verified backup that is older than `before`."""
    until = _until(before)
    candidates = [
        (arrival(backup)[0], host, backup["name"])
        for host, report in reports.items()
        if report
        for backup in past_backups(report, median_time(reports))
        if backup["verified"] and arrival(backup)[1] <= until
    ]
    if not candidates:
        raise BackupError(
            f"No member of the cluster has a verified backup{f' from before {before}' if before else ''}. To find out why, "
            "run egi.secrets.operate.show_status"
        )
    return max(candidates)
