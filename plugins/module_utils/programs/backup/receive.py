"""Stores a backup that another host sends. The sender's SSH key is restricted to this command.

The receiver chooses the name and never replaces a file, so a compromised sender cannot read, change or remove backups.
"""

from __future__ import annotations

import fcntl
import hashlib
import os
import re
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path
from typing import BinaryIO

from ...common import files
from ...common.backup_errors import BackupError
from ...node_api.settings import Settings
from ...snapshots.temporary import sweep
from . import retention, storage
from .storage import Stored

_CHUNK = 1 << 20
_STORE = re.compile(r"store (\d{1,15}) ([0-9a-f]{64})")


def serve(settings: Settings, sender: str, request: str, stream: BinaryIO) -> str:
    """Handle one request from another host.

    Args:
        settings: the settings of this host.
        sender: inventory name of the other host, from its key in authorized_keys.
        request: `ping`, `check`, or `store <bytes> <sha256>`.
        stream: the encrypted backup.

    Returns:
        The response.

    Raises:
        BackupError: the backup was refused, or is incomplete.
    """
    if request == "ping":
        return "reached"
    if request == "check":
        _check_acceptable(settings, sender, 0)
        return "ready"
    if not (match := _STORE.fullmatch(request)):
        raise BackupError("This key can only store a backup")
    size, digest = int(match[1]), match[2]
    with (settings.storage / f".{sender}.lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise BackupError(f"Another backup of {sender} is being received") from None
        return _store(settings, sender, size, digest, stream)


def _store(settings: Settings, sender: str, size: int, digest: str, stream: BinaryIO) -> str:
    _check_acceptable(settings, sender, size)
    sweep(settings.storage.glob(".*.partial"))  # left over from interrupted transfers
    descriptor, partial = tempfile.mkstemp(prefix=".", suffix=".partial", dir=settings.storage)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        with os.fdopen(descriptor, "wb") as file:
            _receive(stream, file, size, digest)
            file.flush()
            os.fsync(file.fileno())
            name = storage.name_of(sender, time.time())
            os.link(partial, settings.storage / name)  # unlike a rename, this never overwrites an existing backup
        files.sync(settings.storage)
    except FileExistsError:
        raise BackupError("A backup with this timestamp already exists") from None
    except OSError as error:
        raise BackupError(f"The backup cannot be stored: {error.strerror}") from None
    finally:
        Path(partial).unlink(missing_ok=True)
    return f"stored {name}"


def refusal(settings: Settings, backups: Sequence[Stored], sender: str, size: int, spare: float) -> str:
    """Return why a backup is refused; empty if it is not. Pure function.

    Args:
        settings: the settings of this host.
        backups: the backups on this host.
        sender: the sender of the new backup.
        size: the size of the new backup, in bytes.
        spare: bytes that backups may still take on the filesystem.
    """
    own = [backup for backup in backups if backup.sender == sender]
    if sum(backup.is_new for backup in own) >= storage.MAX_WAITING:
        return f"{storage.MAX_WAITING} backups of {sender} are waiting for verification"
    used = sum(backup.size for backup in own)
    if used + size > settings.limit:
        return (
            f"The backups of {sender} use {used} of {settings.limit} bytes, and the new one has {size}: raise backup_limit"
        )
    if size > spare:
        return f"The filesystem of {settings.storage} is full"
    if used + size > (share := retention.share(settings, backups, sender, spare)):
        return (
            f"The backups of {sender} use {used} of their share of {share:.0f} bytes, and the new one has {size}: free "
            f"disk space on the filesystem of {settings.storage}"
        )
    return ""


def _check_acceptable(settings: Settings, sender: str, size: int) -> None:
    if reason := refusal(settings, storage.stored(settings.storage), sender, size, storage.spare(settings.storage)):
        raise BackupError(reason)


def _receive(stream: BinaryIO, file: BinaryIO, size: int, digest: str) -> None:
    checksum, remaining = hashlib.sha256(), size
    while remaining and (chunk := stream.read(min(remaining, _CHUNK))):
        file.write(chunk)
        checksum.update(chunk)
        remaining -= len(chunk)
    if remaining or checksum.hexdigest() != digest:
        raise BackupError("The backup arrived incomplete")
