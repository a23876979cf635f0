"""Copies verified backups to object storage or an SFTP server, with rclone."""

from __future__ import annotations

import re
import time
from collections.abc import Iterable
from dataclasses import replace

from ...common import commands
from ...node_api.settings import Settings
from . import storage
from .storage import Stored

RCLONE_CONFIG = "rclone.conf"  # in the settings' directory
# Seconds per run; limited because copying delays the next backup, and the systemd unit times out after 30 minutes.
_TIME_LIMIT = 900.0


def run(settings: Settings, backups: Iterable[Stored]) -> list[Stored]:
    """Copy all verified backups that were not copied yet, the newest first. Stop at the first failure.

    Args:
        settings: the settings of this host.
        backups: the backups on this host.

    Returns:
        The backups that were tried. The last one has a `problem` if it was not copied.
    """
    tried: list[Stored] = []
    deadline = time.monotonic() + _TIME_LIMIT
    waiting = (
        [stored for stored in backups if stored.verified and stored.copied_to != settings.copy_to]
        if settings.copy_to
        else []
    )
    for backup in sorted(waiting, key=lambda stored: stored.received, reverse=True):
        seconds_left = deadline - time.monotonic()
        if seconds_left < _TIME_LIMIT / 2 and tried:  # leave the remaining backups for the next run
            break
        problem = _copy(settings, backup, seconds_left)
        tried.append(replace(backup, copied_to="" if problem else settings.copy_to, problem=problem))
        storage.record(settings.storage, tried[-1])
        if problem:
            break
    return tried


def _copy(settings: Settings, backup: Stored, seconds: float) -> str:
    """Copy a backup within a time limit. Return the error message; empty on success."""
    # A folder for each host, since two hosts may receive backups of the same name, encrypted with different keys.
    separator = "" if settings.copy_to.endswith((":", "/")) else "/"  # `sftp:` is the account's home, and `sftp:/` the root
    target = f"{settings.copy_to}{separator}{settings.host}/{backup.name}"
    command = ["rclone", "--config", str(settings.directory / RCLONE_CONFIG), "--log-level", "ERROR"]
    # Support write-only credentials: by default, rclone creates the bucket, and reads the object before and after.
    command += ["--s3-no-check-bucket", "--no-check-dest", "--s3-no-head"]
    try:
        result = commands.run([*command, "copyto", settings.storage / backup.name, target], seconds)
    except TimeoutError:
        return f"The upload to {settings.copy_to} did not finish within {seconds:.0f} s"
    except OSError as error:
        return f"rclone cannot be started: {error.strerror}"
    # Return only the last error, because rclone prints one for each retry.
    return " ".join(re.split(r"Failed to [^:]+: ", result.stderr)[-1].split()) if result.returncode else ""
