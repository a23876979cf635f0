"""Compares the data that a recovery would keep with the backups: that of the surviving members, or of a selected backup."""

from collections.abc import Iterable, Mapping

from ...module_utils.errors import SecretsError
from ...module_utils.health.checks.backups import Reports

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


def check_selected_backup(taken: float, reports: Reports, *, accepted: bool) -> str:
    """Return a warning if a host has a verified backup that is newer than the one to restore; otherwise an empty string.

    Args:
        taken: time of the selected backup, in seconds since the epoch.
        reports: host → what `secrets-backup status` prints there.
        accepted: the operator accepts the loss of data that a newer backup has.

    Raises:
        SecretsError: there is a newer backup, and the loss is not accepted.
    """
    if not (verified := _verified_after(taken, reports)):
        return ""
    _, _, name, host = max(verified)
    newer = f"{host} has the newer verified backup {name}."
    if accepted:
        return f"{newer} This run continues with the backup that you selected."
    raise SecretsError(
        f"{newer} To keep the later writes and revocations, restore that one: see {_NEWER_BACKUP}. To continue without "
        "them, add -e accept_data_loss=true. Nothing was changed."
    )


def _verified_after(time: float, reports: Reports) -> list[tuple[float, int, str, str]]:
    """Return time, Raft index, name and host of the verified backups after this time. Ignore dates in the future."""
    return [
        (backup.get("taken", 0), backup.get("index", 0), backup["name"], host)
        for host, report in reports.items()
        if report
        for backup in report["backups"]
        if backup["verified"] and time < backup.get("taken", 0) <= report["now"]
    ]


def unread_warning(hosts: Iterable[str], reports: Reports) -> str:
    """Return a warning that names those of the backup hosts that this run has not read; empty if it has read all."""
    unread = [host for host in hosts if not reports.get(host)]
    if not unread:
        return ""
    return (
        f"The backups on {', '.join(unread)} were NOT compared, and may have later data. A host is not read if it is down, "
        "if `sudo secrets-backup status` fails there, or if --limit leaves it out."
    )
