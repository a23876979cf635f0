"""Copies verified backups to object storage or an SFTP server, with rclone."""

from __future__ import annotations

import time
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from ...common import files
from ...common.backup_errors import BackupError
from ...node_api.settings import Settings
from . import storage
from .rclone import TIME_LIMIT, RcloneError, Remote
from .storage import Stored

RCLONE_CONFIG = "rclone.conf"  # in the settings' directory
_RECORD = "upload-worked"  # in the state directory
_SERVER_RECORD = "copy-server"  # in the state directory: the server that has the backups which are marked as copied


def run(settings: Settings, state: Path, backups: Iterable[Stored]) -> list[Stored]:
    """Copy all verified backups that were not copied yet, the newest first. Stop at the first failure.

    Args:
        settings: the settings of this host.
        state: its state directory.
        backups: the backups on this host.

    Returns:
        The backups that were tried. The last one has a `problem` if it was not copied.
    """
    if not settings.copy_to:
        return []
    tried: list[Stored] = []
    remote, deadline = _remote(settings, state), time.monotonic() + TIME_LIMIT
    backups = list(backups)
    with suppress(OSError):  # the upload reports an rclone.conf that cannot be read, and the next run tries again
        backups = _without_copies_elsewhere(settings, remote, state / _SERVER_RECORD, backups)
    waiting = [stored for stored in backups if stored.verified and stored.copied_to != settings.copy_to]
    _clean_problems(settings, remote, waiting)
    for backup in sorted(waiting, key=lambda stored: stored.received, reverse=True):
        seconds_left = deadline - time.monotonic()
        if seconds_left < TIME_LIMIT / 2 and tried:  # leave the remaining backups for the next run
            break
        try:
            remote.upload(settings.storage / backup.name, _folder(settings), seconds_left)
            tried.append(replace(backup, copied_to=settings.copy_to, problem=""))
        except (RcloneError, OSError) as error:
            tried.append(replace(backup, copied_to="", problem=str(error)))
        storage.record(settings.storage, tried[-1])
        if tried[-1].problem:
            break
    return tried


def test(settings: Settings, state: Path) -> str:
    """Upload a small file, unless an upload with these settings has succeeded. Return what was uploaded.

    Raises:
        BackupError: the upload has failed.
        OSError: rclone.conf or the state directory cannot be used.
    """
    try:
        return _remote(settings, state).test(_folder(settings)) if settings.copy_to else ""
    except RcloneError as error:
        raise BackupError(str(error)) from None


def _remote(settings: Settings, state: Path) -> Remote:
    return Remote(settings.directory / RCLONE_CONFIG, settings.copy_to, state / _RECORD)


def _folder(settings: Settings) -> str:
    """Each host has a folder, because two hosts may receive backups of the same name, encrypted with different keys."""
    return f"{settings.host}/"


def _without_copies_elsewhere(settings: Settings, remote: Remote, record: Path, backups: list[Stored]) -> list[Stored]:
    """Mark all backups as not copied if the remote has another server than in the last run, and return them."""
    server = remote.server()
    try:
        before = record.read_text(encoding="ascii", errors="replace")
    except FileNotFoundError:  # release 2.1.0 kept no record, and its copies count
        before = None
    if not server or server == before:
        return backups
    if before is not None:
        for backup in backups:
            if backup.copied_to:
                storage.record(settings.storage, replace(backup, copied_to=""))
        backups = [replace(backup, copied_to="") for backup in backups]
    files.write(record, server)
    return backups


def _clean_problems(settings: Settings, remote: Remote, waiting: Iterable[Stored]) -> None:
    """Remove rclone.conf from the errors that release 2.0.0 or an earlier one has stored, because the status shows them."""
    with suppress(OSError):  # the upload reports a file that cannot be read
        for backup in waiting:
            if backup.problem and (cleaned := remote.without_config(backup.problem)) != backup.problem:
                storage.record(settings.storage, replace(backup, problem=cleaned))
