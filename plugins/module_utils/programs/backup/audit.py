"""Digests of rotated audit files, which other hosts store so that they can detect tampering on this host.

Each backup has the digests of its sender's files. A receiver keeps the first digest of each file.
"""

from __future__ import annotations

import hashlib
import re
import time
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

from ...backup_base.errors import BackupError
from ...common import audit_files, json_files
from ...common.clocks import DAY

_ROTATED = re.compile(r".+-\d{8}-(\d{10})")  # logrotate's name, with the time of the rotation; without .gz
_CHANGING = 300.0  # seconds after a change in which the server or logrotate may still write to the file
_BUDGET = 60.0  # seconds of reading for one backup. The next backup has the rest
_MOST = 10_000  # files of one sender
_MOST_MISSING = 1000  # that are remembered. A flood of the log must not make backups fail
_DAMAGED = "damaged"  # in place of the digest of a file whose gzip cannot be read


class Now(NamedTuple):
    """The current time on the receiver.

    Attributes:
        date: the earlier of its own clock and the cluster's, in seconds since the epoch. So neither can hide a missing file.
        elapsed: by the clock of its history.
    """

    date: float
    elapsed: float


def digests(directory: Path, state: Path) -> dict[str, str]:
    """Return the SHA-256 of the uncompressed content of each rotated audit file.

    Args:
        directory: with the audit files.
        state: the program's state directory. It keeps the digests, so that a file is only read again after a change.

    Returns:
        The digests by name, without `.gz`. Empty for a file that was not read yet.
    """
    known, found = json_files.read(state / "audit.json"), {}
    begin = time.monotonic()
    for path in sorted(directory.glob("*")):  # while logrotate compresses a file, both exist, and the whole one is first
        name = path.name.removesuffix(".gz")
        if name in found or not _ROTATED.fullmatch(name):
            continue
        try:
            changed = path.stat().st_ctime
            found[name] = known.get(name, ["", 0.0])
            if changed != found[name][1] and abs(time.time() - changed) > _CHANGING and time.monotonic() - begin < _BUDGET:
                found[name] = [_digest(path), changed]
        except OSError:  # logrotate has just removed it, or it cannot be read
            found.pop(name, None)
    json_files.write(state / "audit.json", found)
    return {name: digest for name, (digest, _) in found.items()}


def remember(storage: Path, sender: str, sent: Mapping[str, str], days: int, now: Now) -> None:
    """Keep the first digest of each file for as long as the sender keeps the file, and the last digests for the comparison.

    Args:
        storage: directory for received backups.
        sender: inventory name of the host.
        sent: its digests, by file.
        days: how long it keeps the files.
        now: when they were verified.

    Raises:
        BackupError: it sends too many.
    """
    path = storage / f"{sender}.audit.json"
    known = json_files.read(path)
    first = {name: digest for name, digest in sent.items() if digest} | known.get("first", {})
    seen = {name: known.get("seen", {}).get(name, now.elapsed) for name in first}
    gone = [name for name in first if name not in sent]
    expired = {name for name in gone if now.elapsed - seen[name] >= days * DAY}
    for name in (*expired, *[each for each in gone if each not in expired][_MOST_MISSING:]):
        del first[name], seen[name]
    if len({*first, *sent}) > _MOST:
        raise BackupError(f"{sender} has more than {_MOST} rotated audit files")
    json_files.write(path, {"first": first, "last": sent, "seen": seen, "now": now})


def problems(storage: Path, days: Mapping[str, int]) -> dict[str, dict[str, list[str]]]:
    """Return the rotated audit files of each sender that are `altered` or `missing`. A damaged file counts as altered.

    Args:
        storage: directory for received backups.
        days: how long each sender keeps its files.
    """
    found = {}
    for sender, kept in days.items():
        known = json_files.read(storage / f"{sender}.audit.json") or {"first": {}, "last": {}}
        last, seen = known["last"], known.get("seen", {})
        now = Now(*known.get("now", (time.time(), 0)))  # releases up to 1.1.0 wrote neither
        found[sender] = {
            "altered": [
                name
                for name, digest in known["first"].items()
                if last.get(name) not in (None, "", digest) or last.get(name) == _DAMAGED
            ],
            # This host learns of a file some hours after its rotation.
            "missing": [
                name for name in known["first"] if name not in last and _age(name, seen.get(name, 0), now) < kept - 1
            ],
        }
    return found


def _digest(path: Path) -> str:
    try:
        with audit_files.opened(path) as file:
            return hashlib.file_digest(file, "sha256").hexdigest()
    except audit_files.DAMAGE:
        return _DAMAGED


def _age(name: str, seen: float, now: Now) -> float:
    """Return the days since a file was rotated. Its name may have a date in the future, and this host may have been off."""
    rotated = _ROTATED.fullmatch(name)
    return max(now.date - int(rotated[1]), now.elapsed - seen) / DAY if rotated else float("inf")
