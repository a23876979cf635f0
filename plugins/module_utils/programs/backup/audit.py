"""Digests of rotated audit files, which other hosts store so that they can detect tampering on this host.

Each backup includes the digests of its sender's audit files. The receiver keeps the first digest that it gets for each file,
and compares later ones with it.
"""

from __future__ import annotations

import hashlib
import re
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ...common import audit_files, files, json_files
from ...common.backup_errors import BackupError
from ...common.clocks import DAY

# The name that logrotate gives a rotated file, without .gz; captures the rotation time.
_ROTATED = re.compile(r".+-\d{8}-(\d{10})")
# In seconds. A file that changed more recently is not hashed, because the server or logrotate may still be writing it.
_SETTLE_TIME = 300.0
_TIME_LIMIT = 60.0  # seconds of hashing per backup. The remaining files are hashed for the next backup
_MAX_FILES = 10_000  # per sender
# Limits the deleted files that are tracked. Otherwise an audit flood could exceed _MAX_FILES and make backups fail.
_MAX_MISSING_FILES = 1000
_DAMAGED_DIGEST = "damaged"  # stored instead of a digest if the file cannot be decompressed


class Now(NamedTuple):
    """The current time on the receiver.

    Attributes:
        date: the earlier of its own time and the cluster's (epoch seconds), so that one wrong clock cannot hide a lost file.
        elapsed: the elapsed time, by `History.clock`.
    """

    date: float
    elapsed: float


def digests(directory: Path, state: Path) -> dict[str, str]:
    """Return the SHA-256 of the uncompressed content of each rotated audit file.

    Args:
        directory: the directory with the audit files.
        state: the program's state directory. It keeps the digests, so that a file is only read again after a change.

    Returns:
        The digests by name, without `.gz`. Empty for a file that was not read yet.
    """
    cached, current = json_files.read(state / "audit.json"), {}
    begin = time.monotonic()
    # During compression a file exists with and without .gz. The complete, uncompressed one sorts first.
    for path in sorted(directory.glob("*")):
        name = path.name.removesuffix(".gz")
        if name in current or not _ROTATED.fullmatch(name):
            continue
        try:
            changed = path.stat().st_ctime
            current[name] = cached.get(name, ["", 0.0])
            if (
                changed != current[name][1]
                and abs(time.time() - changed) > _SETTLE_TIME
                and time.monotonic() - begin < _TIME_LIMIT
            ):
                current[name] = [_digest(path), changed]
        except OSError:  # logrotate has just removed it, or it cannot be read
            current.pop(name, None)
    json_files.write(state / "audit.json", current)
    return {name: digest for name, (digest, _) in current.items()}


def load(storage: Path, sender: str) -> dict[str, Any]:
    """Return the stored digests of a sender; empty only if there are none yet.

    Raises:
        DamagedError: the file is damaged.
        OSError: it cannot be read.
    """
    return files.read_json(_record_file(storage, sender), first=dict[str, object], last=dict[str, object])


def sender_key(directory: Path, sender: str) -> str:
    """Return the SSH key that a playbook has authorised for a sender, in the settings' directory; empty if it is unknown."""
    try:
        authorized = (directory / ".ssh/authorized_keys").read_text(errors="replace")
    except OSError:
        return ""
    entry = re.search(rf' receive {re.escape(sender)}"\S* (\S+ \S+)', authorized)
    return entry[1] if entry else ""


def remember(storage: Path, sender: str, sent: Mapping[str, str], days: int, now: Now, *, key: str = "") -> None:
    """Store the digests of a sender's audit files, so that `problems` can compare the latest with the first received.

    The first digest of a file is kept for as long as the sender must keep that file.

    Args:
        storage: directory for received backups.
        sender: inventory name of the host.
        sent: its digests, by file.
        days: how long it keeps the files.
        now: when they were verified.
        key: see `sender_key`. A new key means that the sender was reinstalled, and may have lost its files with its disk.

    Raises:
        BackupError: the sender has too many audit files.
        DamagedError: the stored digests are damaged. They are not replaced.
        OSError: they cannot be read or written.
    """
    record = load(storage, sender)
    if key and record.get("key") not in (None, "", key):
        # Files that were missing or altered before the reinstallation are still reported.
        for name in record["last"].keys() - sent.keys() - set(_altered(record)):
            record["first"].pop(name, None)
    first = {name: digest for name, digest in sent.items() if digest} | record.get("first", {})
    seen = {name: record.get("seen", {}).get(name, now.elapsed) for name in first}
    gone = [name for name in first if name not in sent]
    expired = {name for name in gone if now.elapsed - seen[name] >= days * DAY}
    for name in (*expired, *[file for file in gone if file not in expired][_MAX_MISSING_FILES:]):
        del first[name], seen[name]
    if len({*first, *sent}) > _MAX_FILES:
        raise BackupError(f"{sender} has more than {_MAX_FILES} rotated audit files")
    content = {"first": first, "last": sent, "seen": seen, "now": now, "key": key or record.get("key", "")}
    json_files.write(_record_file(storage, sender), content)


def problems(storage: Path, days: Mapping[str, int]) -> dict[str, dict[str, list[str]]]:
    """Return the rotated audit files of each sender that are `altered` or `missing`. A damaged file counts as altered.

    Args:
        storage: directory for received backups.
        days: how long each sender keeps its files.
    """
    by_sender = {}
    for sender, retention_days in days.items():
        record: dict[str, Any] = {"first": {}, "last": {}} | json_files.read(_record_file(storage, sender))
        last, seen = record["last"], record.get("seen", {})
        now = Now(*record.get("now", (time.time(), 0)))  # releases up to 1.1.0 wrote neither `now` nor `seen`
        by_sender[sender] = {
            "altered": _altered(record),
            # Subtract a day from the retention period, because this host first sees a file hours after its rotation.
            "missing": [
                name
                for name in record["first"]
                if name not in last and _age(name, seen.get(name, 0), now) < retention_days - 1
            ],
        }
    return by_sender


def _altered(record: Mapping[str, Any]) -> list[str]:
    last = record["last"]
    return [
        name
        for name, digest in record["first"].items()
        if last.get(name) not in (None, "", digest) or last.get(name) == _DAMAGED_DIGEST
    ]


def _record_file(storage: Path, sender: str) -> Path:
    return storage / f"{sender}.audit.json"


def _digest(path: Path) -> str:
    try:
        with audit_files.opened(path) as file:
            return hashlib.file_digest(file, "sha256").hexdigest()
    except audit_files.DAMAGE:
        return _DAMAGED_DIGEST


def _age(name: str, seen: float, now: Now) -> float:
    """Return a file's age in days, from the date in its name or the time since it was first seen, whichever is greater.

    Either can be too low: the first if a clock is wrong, the second if this host was powered off.
    """
    rotated = _ROTATED.fullmatch(name)
    return max(now.date - int(rotated[1]), now.elapsed - seen) / DAY if rotated else float("inf")
