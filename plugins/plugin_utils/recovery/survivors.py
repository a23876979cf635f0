"""Compares the data that a recovery would keep with the backups: that of the surviving members, or of a selected backup."""

from collections.abc import Collection, Mapping
from typing import Any

from ...module_utils.errors import SecretsError
from ...module_utils.health.checks.backups import Reports
from ...module_utils.health.reports.backups import BackupReport
from ...module_utils.programs.backup import storage

_RUNBOOK = "docs/runbooks/recover-quorum.md#if-a-backup-has-later-data"
_NEWER_BACKUP = "docs/runbooks/restore-cluster.md#if-a-newer-backup-exists"


def compare_with_backups(indexes: Mapping[str, int | None], reports: Reports, restored: float = 0, *, accepted: bool) -> str:
    """Return a warning about the changes that the recovery may lose.

    Args:
        indexes: surviving host → its last Raft entry; None if that is not known.
        reports: host → what `secrets-backup status` prints there.
        restored: time of the last restore, in seconds since the epoch. Earlier backups are of another Raft log.
        accepted: the operator accepts the loss of data that a backup has.

    Raises:
        SecretsError: the newest verified backup has later data than every survivor, and the loss is not accepted.
    """
    verified = _verified_after(restored, reports)
    survivors = " and ".join(indexes)
    warning = f"Writes and revocations that {survivors} did not receive are lost."
    if not verified:
        return f"{warning} No verified backup was found for a comparison."
    _, index, name, host = max(verified)
    known = [each for each in indexes.values() if each is not None]
    if len(known) < len(indexes):
        return f"{warning} The Raft log could not be read, so the backup {name} on {host} may have them. See {_RUNBOOK}."
    if index <= max(known):
        return f"{warning} The newest backup has no later data."
    later = f"The verified backup {name} on {host} has later data than {survivors} (Raft entry {index}, not {max(known)})."
    if accepted:
        return f"{later} {warning}"
    raise SecretsError(
        f"{later} To keep the later writes and revocations, restore that backup: see {_RUNBOOK}. To continue without "
        "them, add -e accept_data_loss=true. Nothing was changed."
    )


def check_selected_backup(taken: float, reports: Reports, unreadable: Mapping[str, str], *, accepted: bool) -> str:
    """Return a warning if a host has, or may have, a newer backup than the one to restore; otherwise an empty string.

    Args:
        taken: time of the selected backup, in seconds since the epoch.
        reports: host → what `secrets-backup status` prints there.
        unreadable: host → why it may have a newer backup that its report lacks.
        accepted: the operator accepts the loss of data that a newer backup has.

    Raises:
        SecretsError: there is or may be a newer backup, and the loss is not accepted.
    """
    found = [f"{host} may have a newer backup: {why}." for host, why in unreadable.items()]
    remedy = "repair that host, or copy its newest backup yourself"
    if verified := _verified_after(taken, reports):
        _, _, name, host = max(verified)
        found, remedy = [f"{host} has the newer verified backup {name}.", *found], "use -e backup=newest"
    if not found:
        return ""
    if accepted:
        return f"{' '.join(found)} This run continues with the backup that you selected."
    raise SecretsError(
        f"{' '.join(found)} To keep the later writes and revocations, {remedy}: see {_NEWER_BACKUP}. To continue without "
        "them, add -e accept_data_loss=true. Nothing was changed."
    )


def unreadable_backups(after: float, report: BackupReport | None, listing: Mapping[str, Any]) -> str:
    """Return why a host that SSH has reached may have later backups than its report shows; empty if it has none.

    A report is no proof: the program may fail, or lack the permission to read its files. So root lists the files too.

    Args:
        after: only backups that arrived after this time count, in seconds since the epoch.
        report: what `secrets-backup status` prints there; None if it fails, or is not installed.
        listing: the result of `ls` for the directory of the backups; without `rc` if it did not finish.
    """
    output = f"{listing.get('stdout', '')}\n{listing.get('stderr', '')}".strip()
    if listing.get("rc") != 0:
        is_missing = "No such file or directory" in output  # a new host, or a new disk
        return (
            "" if is_missing else f"its backups cannot be listed ({' '.join(output.split()) or 'sudo fails, or it hangs'})"
        )
    known = [
        each["name"] for each in (report["backups"] if report else []) if each["verified"] is not None or not each["problem"]
    ]
    later = [name for name in output.split() if name not in known and (storage.time_in(name) or 0) > after]
    return f"`secrets-backup status` cannot read {max(later)}" if later else ""


def _verified_after(time: float, reports: Reports) -> list[tuple[float, int, str, str]]:
    """Return time, Raft index, name and host of the verified backups after this time. Ignore dates in the future."""
    return [
        (backup.get("taken", 0), backup.get("index", 0), backup["name"], host)
        for host, report in reports.items()
        if report
        for backup in report["backups"]
        if backup["verified"] and time < backup.get("taken", 0) <= report["now"]
    ]


def newest_backup(reports: Reports, unread: Collection[str]) -> tuple[str, str]:
    """Return the host and the file name of the newest verified backup.

    Args:
        reports: host → what `secrets-backup status` prints there.
        unread: the hosts whose backups could not be read.

    Raises:
        SecretsError: there is none.
    """
    # The name becomes a path on the controller.
    verified = [each for each in _verified_after(0, reports) if "/" not in each[2] and storage.time_in(each[2])]
    if not verified:
        not_read = f" The backups on {', '.join(unread)} could not be read." if unread else ""
        raise SecretsError(
            f"No host has listed a verified backup.{not_read} Copy a backup to this controller, for example from S3 or "
            "SFTP, and add -e backup=<file>. Nothing was changed."
        )
    _, _, name, host = max(verified)
    return host, name


def newest_time(reports: Reports) -> float:
    """Return when the newest verified backup was taken, in seconds since the epoch; 0 if there is none."""
    return max((taken for taken, *_ in _verified_after(0, reports)), default=0)


def unread_warning(hosts: Collection[str]) -> str:
    """Return a warning that names the hosts whose backups this run has not read; empty if there are none."""
    if not hosts:
        return ""
    return (
        f"The backups on {', '.join(hosts)} were NOT compared, and may have later data. A host is not read if it is down, "
        "if `sudo secrets-backup status` cannot read its backups, or if --limit leaves it out."
    )
