"""Received backups on this host, and which of them are kept."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from . import json_files

SUFFIX = ".backup"
_FAILED_KEPT = 2  # for each sender, to find out what was wrong
_NAME = "%Y%m%dT%H%M%SZ"


@dataclass(frozen=True)
class Stored:
    """A received backup, and what its verification found.

    Attributes:
        name: of its file.
        sender: inventory name of the host that sent it.
        received: by this host's clock, in seconds since the epoch.
        size: in bytes.
        verified: None before the verification, then whether it succeeded.
        problem: why it failed, or why it was not copied, a sentence.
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


def name_of(sender: str, now: float) -> str:
    """Return the name of the file of a backup that is received now."""
    return f"{dt.datetime.fromtimestamp(now, dt.UTC):{_NAME}}-{sender}{SUFFIX}"


def stored(storage: Path) -> list[Stored]:
    """Return all received backups, the oldest first."""
    found = []
    for path in sorted(storage.glob(f"*{SUFFIX}")):
        time, _, sender = path.name.removesuffix(SUFFIX).partition("-")
        try:
            received = int(dt.datetime.strptime(time, _NAME).replace(tzinfo=dt.UTC).timestamp())
        except ValueError:  # somebody put it there
            continue
        backup = Stored(path.name, sender, received, path.stat().st_size)
        with suppress(TypeError):  # the record is of another release
            backup = replace(backup, **json_files.read(_record(storage, backup)))
        found.append(backup)
    return found


def record(storage: Path, backup: Stored) -> None:
    """Keep what the verification of a backup found."""
    content = {name: value for name, value in asdict(backup).items() if name not in ("name", "size")}
    json_files.write(_record(storage, backup), content)


def remove(storage: Path, backups: Iterable[Stored]) -> None:
    """Remove backups, each before the record of its verification."""
    for backup in backups:
        (storage / backup.name).unlink(missing_ok=True)
        _record(storage, backup).unlink(missing_ok=True)


def expired(backups: Iterable[Stored], *, hourly: int, daily: int, monthly: int, restored: float = 0.0) -> list[Stored]:
    """Return the backups that are not kept any more.

    Of each of the last `hourly` hours, `daily` days and `monthly` months with a verified backup, the newest of each sender
    is kept. So no sender can push out the backups of others, and unverified ones push out none.

    The newest of each sender from before the last restore (`restored`, in seconds since the epoch) is kept too, in case that
    the wrong backup was restored.
    """
    backups = sorted(backups, key=lambda each: each.received, reverse=True)
    good = [each for each in backups if each.verified]
    kept = {each.name for each in backups if each.verified is None}
    for number, period in ((hourly, "%Y%m%d%H"), (daily, "%Y%m%d"), (monthly, "%Y%m")):
        newest: dict[str, dict[str, str]] = {}
        for each in good:
            time = f"{dt.datetime.fromtimestamp(each.received, dt.UTC):{period}}"
            newest.setdefault(time, {}).setdefault(each.sender, each.name)
        kept |= {name for senders in list(newest.values())[:number] for name in senders.values()}
    kept.update({each.sender: each.name for each in reversed(good) if each.received < restored}.values())
    failed: dict[str, int] = {}
    for each in backups:
        if each.verified is False:
            failed[each.sender] = failed.get(each.sender, 0) + 1
            if failed[each.sender] <= _FAILED_KEPT:
                kept.add(each.name)
    return [each for each in backups if each.name not in kept]


def _record(storage: Path, backup: Stored) -> Path:
    return storage / backup.name.replace(SUFFIX, ".json")
