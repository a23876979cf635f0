"""`secrets-backup limit-audit`: keeps the audit files within their limit. It runs as the server's user.

logrotate rotates once a day. This job rotates a large file early, under a name that logrotate ignores, so that a flood of
requests does not push out the files of earlier days. It deletes all rotated files when their retention period ends.
"""

from __future__ import annotations

import gzip
import json
import os
import re
import signal
import time
from collections.abc import Iterable
from contextlib import closing, suppress
from dataclasses import dataclass
from pathlib import Path

from ..common import files, http_client, json_files, metrics
from ..common.clocks import DAY, Elapsed
from ..common.file_types import exists
from ..common.polling import poll
from ..node.backup_dates import is_future
from . import audit_ages, settings
from .settings import MB, Limits

JOB = "audit-limit"
FREE_RESERVE_FACTOR = (
    1.5  # keep this multiple of the disk reserve free, so that a request flood does not block users' writes
)
_PARTS = 10  # rotate the current file when it takes 1/10 of the space that the files of earlier days leave free
_SAVE_INTERVAL = 600  # seconds after which the ages are saved, even if no audit file was added or deleted
# Seconds to leave a rotated file uncompressed if disk space allows, because rsyslog ships only uncompressed files.
_COMPRESS_DELAY = 60
_REOPEN_TIMEOUT = 2.0  # seconds to wait for the server's first entry in the new file
_ROTATED = re.compile(r"-(early-)?\d{8}-(\d{10})(\.gz)?$")


@dataclass(frozen=True)
class Rotated:
    """A rotated audit file. Files sort by their real age, even if a wrong clock has put a wrong time into a name.

    Attributes:
        time: the rotation time in its name, in seconds since the epoch.
        early: whether this job rotated it, rather than logrotate.
        size: in bytes.
        path: the file.
        seen: when this job first saw it: see `audit_ages.Ages`.
    """

    time: int
    early: bool
    size: int
    path: Path
    seen: float = 0.0

    def __lt__(self, other: Rotated) -> bool:
        return (self.seen, self.time, self.path) < (other.seen, other.time, other.path)


def to_delete(rotated: Iterable[Rotated], over_limit: float, over_disk: float) -> list[Rotated]:
    """Return the files to delete. Pure function.

    Files from a flood of requests are deleted first. The first early file of a day shows what happened before the flood,
    so it is kept like logrotate's files: those are never deleted just because other data has filled the disk.

    Args:
        rotated: the files that may be deleted.
        over_limit: bytes above the limit.
        over_disk: bytes that must be freed because the disk is too full.
    """
    ordered = sorted(rotated)
    flood = _flood_files(ordered)
    deleted, freed = [], 0
    for candidates, needed in ((flood, max(over_limit, over_disk)), (sorted(set(ordered) - set(flood)), over_limit)):
        for file in candidates:
            if freed < needed:
                deleted.append(file)
                freed += file.size
    return deleted


def _flood_files(ordered: list[Rotated]) -> list[Rotated]:
    first = {file.time // DAY: file for file in reversed(ordered) if file.early}
    return [file for file in ordered if file.early and file != first[file.time // DAY]]


class AuditLog:
    """The audit files of this node."""

    def __init__(self, limits: Limits) -> None:
        self._limits, self._current = limits, limits.audit_file
        self._report = json_files.read(limits.report_file(JOB))
        self._unfinished = self._current.with_name(".compressing")
        self._ages_file = limits.state / JOB / audit_ages.FILE
        self._ages = audit_ages.read(self._ages_file)

    def run(self) -> int:
        """Rotate, compress and delete as much as is needed."""
        self._unfinished.unlink(missing_ok=True)
        self._expire()
        self._enforce_limit()
        while uncompressed := [file for file in self._rotated_files() if file.early and file.path.suffix != ".gz"]:
            can_wait = (
                abs(time.time() - uncompressed[0].time) < _COMPRESS_DELAY and self._report["used"] < self._report["room"] / 2
            )
            if not self._reopen(uncompressed[0].path) or can_wait:
                break
            self._compress(uncompressed[0].path)
            self._enforce_limit()
        return 0

    def _expire(self) -> None:
        """Delete the files whose retention period has ended. Files that predate this job are aged from its first run."""
        before, uptime, names = self._ages, time.monotonic(), [_name_without_gz(file.path) for file in self._rotated_files()]
        self._ages = (
            before.advanced(names, uptime) if before else audit_ages.Ages(Elapsed(0, uptime), dict.fromkeys(names, 0))
        )
        for name in self._ages.expired(self._limits.audit_days):
            for suffix in ("", ".gz"):
                self._current.with_name(name + suffix).unlink(missing_ok=True)
            print(f"Deleted {name}: it was kept for {self._limits.audit_days} days", flush=True)
        if not before or before.seen != self._ages.seen or abs(uptime - before.clock.uptime) > _SAVE_INTERVAL:
            with suppress(OSError):  # a full disk must not stop the job
                audit_ages.write(self._ages_file, self._ages)

    def _enforce_limit(self) -> None:
        """Rotate the current file if it is large, delete files that exceed the limit, and write the report."""
        used, capacity = self._measure()
        early = self._current.with_name(f"{self._current.name}-early-{time.strftime('%Y%m%d')}-{int(time.time())}")
        taken = exists(early) or exists(Path(f"{early}.gz"))
        if _size(self._current) > max(MB, (capacity - self._history_bytes()) / _PARTS) and not taken:
            self._current.rename(early)
            self._reopen(early)
        self._report.setdefault("since", time.time())
        if is_future(self._report.get("deleted", 0), time.time()):  # otherwise the alert would last until that future date
            self._report["deleted"] = time.time()
        used, capacity = self._measure()
        # Prefer compression to deletion: do not count one file that awaits compression, unless the disk is nearly full.
        waiting = [file.size for file in self._files_subject_to_limit() if file.early and file.path.suffix != ".gz"]
        if waiting and settings.free(self._current.parent) > 2 * waiting[0]:
            used -= waiting[0]
        for file in to_delete(self._files_subject_to_limit(), used - self._limits.audit, used - capacity):
            file.path.unlink(missing_ok=True)
            self._report["deleted"] = time.time()
            print(f"Deleted {file.path.name} early, because the audit log is out of disk space", flush=True)
        self._publish()

    def _measure(self) -> tuple[int, int]:
        """Return the audit log's current size and its allowed size, in bytes. Low disk space reduces the allowed size."""
        used = sum(file.size for file in self._files_subject_to_limit()) + _size(self._current)
        directory = self._current.parent
        shared = directory.stat().st_dev == self._limits.data_dir.stat().st_dev
        free = settings.free(directory)
        spare = free - (FREE_RESERVE_FACTOR * self._limits.reserve if shared else (used + free) / _PARTS)
        # Keep a minimum allowance, so that the audit log is not deleted when other data fills the disk.
        minimum = self._history_bytes() + self._limits.reserve / _PARTS if shared else 0
        return used, int(min(self._limits.audit, max(minimum, used + spare)))

    def _history_bytes(self) -> int:
        """Return the total size of the rotated files that count towards the limit, except those from request floods."""
        counted = self._files_subject_to_limit()
        return sum(file.size for file in set(counted) - set(_flood_files(counted)))

    def _files_subject_to_limit(self) -> list[Rotated]:
        """Return the files that count towards the limit and may be deleted early: those rotated since the job first ran."""
        since = self._report.get("since", time.time())
        if is_future(since, time.time()):
            return [file for file in self._rotated_files() if file.early or file.seen]
        return [file for file in self._rotated_files() if file.early or file.time > since]

    def _rotated_files(self) -> list[Rotated]:
        paths = self._current.parent.iterdir()  # glob() would hide an error, and the files' ages would be lost
        named = ((path, _ROTATED.search(path.name)) for path in paths if path.name.startswith(f"{self._current.name}-"))
        seen, now = (self._ages.seen, self._ages.clock.seconds) if self._ages else ({}, 0.0)
        return sorted(
            Rotated(int(name[2]), bool(name[1]), _size(path), path, seen.get(_name_without_gz(path), now))
            for path, name in named
            if name
        )

    def _reopen(self, rotated: Path) -> bool:
        """Make the server reopen its audit file. Return whether it has stopped writing to the rotated file."""
        if _size(self._current):
            return True
        self._current.touch(0o640)
        size = _size(rotated)
        try:
            with closing(http_client.UnixConnection(self._limits.socket, 5)) as server:
                server.connect()
                os.kill(server.pid, signal.SIGHUP)
        except (FileNotFoundError, ConnectionRefusedError, ProcessLookupError):  # the server is not running
            return True
        return bool(poll(lambda: _size(self._current), timeout=_REOPEN_TIMEOUT, pause=0.05)) or _size(rotated) == size

    def _compress(self, path: Path) -> None:
        """Compress a file. The log can grow faster than it is compressed, so the size limit is enforced every second."""
        checked = time.monotonic()
        try:
            with path.open("rb") as plain, gzip.open(self._unfinished, "wb", compresslevel=3) as packed:
                self._unfinished.chmod(0o640)
                while block := plain.read(MB):
                    packed.write(block)
                    if time.monotonic() - checked > 1:
                        self._enforce_limit()
                        checked = time.monotonic()
                        if not exists(path):
                            return
                if plain.tell() != path.stat().st_size:
                    raise OSError(f"{path} was not read to its end, so the next run compresses it again")
            files.sync(self._unfinished)
            # Preserve the modification time, because searches use it to select files.
            os.utime(self._unfinished, (path.stat().st_mtime,) * 2)
            self._unfinished.rename(f"{path}.gz")
            files.sync(path.parent)
            path.unlink()
        finally:
            self._unfinished.unlink(missing_ok=True)

    def _publish(self) -> None:
        used, capacity = self._measure()
        self._report |= {"checked": time.time(), "used": used, "room": capacity}
        lines = [
            metrics.line("secrets_audit_bytes", used),
            metrics.line("secrets_audit_room_bytes", capacity),
            metrics.line("secrets_audit_deleted_timestamp_seconds", round(self._report.get("deleted", 0))),
            metrics.line("secrets_limits_checked_timestamp_seconds", round(time.time()), part=JOB),
        ]
        with suppress(OSError):  # a full disk must not stop the job; the stale report will trigger an alert
            files.write(self._limits.report_file(JOB), json.dumps(self._report), 0o644)
            metrics.write(self._limits.metrics / JOB / "metrics.prom", lines)


def _name_without_gz(path: Path) -> str:
    return path.name.removesuffix(".gz")


def _size(path: Path) -> int:
    try:
        return path.stat().st_size
    except FileNotFoundError:  # logrotate has just moved it, or the node was never active
        return 0
