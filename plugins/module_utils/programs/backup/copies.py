"""Copies verified backups to object storage or an SFTP server, with rclone."""

from __future__ import annotations

import re
import time
from collections.abc import Iterable
from dataclasses import replace

from ...backup_base.settings import Settings
from ...common import commands
from . import storage
from .storage import Stored

RCLONE_CONFIG = "rclone.conf"  # in the settings' directory
_BUDGET = 900.0  # seconds in each run. Meanwhile no backup is taken, and the unit ends after half an hour


def run(settings: Settings, backups: Iterable[Stored]) -> list[Stored]:
    """Copy all verified backups that were not copied yet, the newest first. Stop at the first failure.

    Args:
        settings: of this host.
        backups: those on this host.

    Returns:
        The backups that were tried. The last one has a `problem` if it was not copied.
    """
    tried: list[Stored] = []
    deadline = time.monotonic() + _BUDGET
    waiting = [each for each in backups if each.verified and each.copied_to != settings.copy_to] if settings.copy_to else []
    for backup in sorted(waiting, key=lambda each: each.received, reverse=True):
        left = deadline - time.monotonic()
        if left < _BUDGET / 2 and tried:  # the next run continues
            break
        problem = _copy(settings, backup, left)
        tried.append(replace(backup, copied_to="" if problem else settings.copy_to, problem=problem))
        storage.record(settings.storage, tried[-1])
        if problem:
            break
    return tried


def _copy(settings: Settings, backup: Stored, seconds: float) -> str:
    """Copy a backup within a time limit. Return the error message; empty on success."""
    # A folder for each host, since two hosts may receive backups of the same name, encrypted with different keys.
    target = f"{settings.copy_to.rstrip('/')}/{settings.host}/{backup.name}"
    command = ["rclone", "--config", str(settings.directory / RCLONE_CONFIG), "--log-level", "ERROR"]
    # For a key that may only write: rclone would create the bucket, and read the object before and after the upload.
    command += ["--s3-no-check-bucket", "--no-check-dest", "--s3-no-head"]
    try:
        done = commands.run([*command, "copyto", settings.storage / backup.name, target], seconds)
    except TimeoutError:
        return f"The upload to {settings.copy_to} did not finish within {seconds:.0f} s"
    # rclone repeats the reason after each of its own attempts.
    return " ".join(re.split(r"Failed to [^:]+: ", done.stderr)[-1].split()) if done.returncode else ""
