"""Lists and removes the backups that this host has received, and stores their verification results."""

from __future__ import annotations

import datetime as dt
import os
from collections import Counter
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from ...common import files, json_files
from . import history

SUFFIX = ".backup"
MAX_WAITING = 2  # new backups of one sender that may wait for their verification
_RESERVED_FRACTION = 0.1  # part of the filesystem that is left free
_TIME_FORMAT = "%Y%m%dT%H%M%SZ"


@dataclass(frozen=True)
class Stored:
    """A received backup, and what its verification found.

    Attributes:
        name: its file name.
        sender: inventory name of the host that sent it.
        received: when it arrived, by this host's clock, in seconds since the epoch.
        size: in bytes.
        verified: None before the verification, then whether it succeeded.
        problem: why it failed, why its result is unknown, or why it was not copied.
        taken: time of the snapshot by the cluster's clock, in seconds since the epoch.
        index: last Raft entry in it.
        seal: identifies the keys that open it, for the comparison with the last rehearsal.
        copied_to: the remote that it was copied to; empty if it was not copied.
    """

    name: str
    sender: str
    received: int
    size: int
    verified: bool | None = None
    problem: str = ""
    taken: int = 0
    index: int = 0
    seal: str = ""
    copied_to: str = ""

    @property
    def is_new(self) -> bool:
        """Whether it waits for its first verification."""
        return self.verified is None and not self.problem

    @property
    def is_unknown(self) -> bool:
        """Whether this host cannot read it, or has lost its result. It may be a good backup, so it is never deleted."""
        return self.verified is None and bool(self.problem)


def name_of(sender: str, now: float) -> str:
    """Return the name of the file of a backup that is received now."""
    return f"{dt.datetime.fromtimestamp(now, dt.UTC):{_TIME_FORMAT}}-{sender}{SUFFIX}"


def time_in(name: str) -> int | None:
    """Return when the backup with this file name arrived, in seconds since the epoch; None if it is not such a name."""
    if not name.endswith(SUFFIX):
        return None
    try:
        time = dt.datetime.strptime(name.removesuffix(SUFFIX).partition("-")[0], _TIME_FORMAT).replace(tzinfo=dt.UTC)
    except ValueError:
        return None
    return int(time.timestamp())


def stored(storage: Path) -> list[Stored]:
    """Return all received backups in the order of their arrival, even if a wrong clock has dated them differently.

    Raises:
        OSError: the directory cannot be listed.
    """
    backups = []
    for path in sorted(path for path in storage.iterdir() if path.suffix == SUFFIX):  # glob() would hide an error
        if (received := time_in(path.name)) is None:
            continue
        backup = Stored(path.name, path.stem.partition("-")[2], received, 0)
        try:
            backup = replace(backup, size=path.stat().st_size)
            backup = _with_result(storage, backup)
        except FileNotFoundError:  # it was pruned just now
            continue
        except OSError as error:
            backup = replace(backup, problem=str(error))
        backups.append(backup)
    # A sender cannot store more than MAX_WAITING new backups. So these are older ones, whose results were lost.
    waiting = Counter(backup.sender for backup in backups if backup.is_new)
    for position, backup in enumerate(backups):
        if backup.is_new and waiting[backup.sender] > MAX_WAITING:
            backups[position] = replace(backup, problem="Its verification result is missing")
    record = history.read(storage)
    return sorted(backups, key=lambda item: record.arrived.get(item.name, float("inf"))) if record else backups


def is_readable(storage: Path, backup: Stored) -> bool:
    """Return whether this user can open a backup, and its verification result if it has one."""
    try:
        _with_result(storage, backup)
    except OSError:
        return False
    return True


def _with_result(storage: Path, backup: Stored) -> Stored:
    """Return a backup with its verification result. Raise OSError if either cannot be opened."""
    try:
        backup = replace(backup, **files.read_json(_record_file(storage, backup)))
    except (files.DamagedError, TypeError):  # TypeError: the record has unknown fields
        backup = replace(backup, problem="Its verification result is damaged")
    with (storage / backup.name).open("rb"):
        return backup


def record(storage: Path, backup: Stored) -> None:
    """Store the result of a backup's verification."""
    content = {name: value for name, value in asdict(backup).items() if name not in ("name", "size")}
    json_files.write(_record_file(storage, backup), content)


def remove(storage: Path, backups: Iterable[Stored]) -> None:
    """Remove backups. Each backup file is deleted first, and then its verification result."""
    for backup in backups:
        (storage / backup.name).unlink(missing_ok=True)
        _record_file(storage, backup).unlink(missing_ok=True)


def spare(storage: Path) -> float:
    """Return the bytes that backups may still take on the filesystem; negative if it is too full.

    Unfinished transfers count as free space. Otherwise a sender could stall a transfer to reduce the other senders' space.
    """
    disk, unfinished = os.statvfs(storage), 0
    for path in storage.glob(".*.partial"):
        with suppress(FileNotFoundError):
            unfinished += path.stat().st_size
    return (disk.f_bavail - _RESERVED_FRACTION * disk.f_blocks) * disk.f_frsize + unfinished


def _record_file(storage: Path, backup: Stored) -> Path:
    return storage / backup.name.replace(SUFFIX, ".json")
