"""Ensures that only one checker runs. Each process that cron starts stops the previous one, and takes over without a gap.

The lock is a kernel lock (flock): a killed run leaves nothing behind, and the kernel knows which process holds it. Nothing
is written, so a full disk or an old file has no effect.
"""

from __future__ import annotations

import fcntl
import os
import signal
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Self

from .errors import FailoverError

# Seconds to wait for the previous run. It exits after its current check, which may be waiting for a DynDNS server.
GRACEFUL_EXIT_TIMEOUT = 25.0
# Seconds to wait after SIGKILL. The kernel releases the lock of a killed run at once.
KILL_TIMEOUT = 3.0
_POLL_INTERVAL = 0.05
_PROC_LOCKS_FILE = Path("/proc/locks")


@dataclass(frozen=True, slots=True)
class Holder:
    """The process that holds the lock: its id, and its start time in clock ticks after boot."""

    pid: int
    started: int

    @property
    def alive(self) -> bool:
        """Whether the process is still running. The start time is compared, because a PID can be reused."""
        return start_time(self.pid) == self.started

    def signal(self, number: signal.Signals) -> None:
        """Send a signal to the process, if it is still running."""
        if self.alive:
            with suppress(OSError):
                os.kill(self.pid, number)


class Lock:
    """The lock of a checker's state directory.

    Args:
        directory: the state directory.
    """

    def __init__(self, directory: Path) -> None:
        self._file = directory / "run.lock"
        self._queue = directory / "next.lock"
        self._handle = -1

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        if self._handle >= 0:
            os.close(self._handle)

    def take(self, timeout: float = GRACEFUL_EXIT_TIMEOUT) -> bool:
        """Acquire the lock. If another checker process holds it, terminate that process first.

        Args:
            timeout: how long it has to finish its check before it is killed, in seconds.

        Returns:
            False if another run is already waiting for the lock. Then this run is not needed.

        Raises:
            FailoverError: the files cannot be opened, or the other run does not end.
        """
        self._handle = _open(self._file)
        if _try_lock(self._handle):
            return True
        queue = _open(self._queue)
        try:
            if not _try_lock(queue):
                return False
            self._wait_for_holder(timeout)
        finally:
            os.close(queue)
        return True

    def holder(self) -> Holder | None:
        """Return the process that holds the lock; None if there is none, or the kernel does not show it."""
        return _holder(self._file)

    def runs(self) -> set[Holder]:
        """Return the processes that hold the lock or wait for it. During a handover, there may be only a waiting one."""
        # Look for the waiting process first, so that it is not missed if it acquires the lock between the two lookups.
        return {process for file in (self._queue, self._file) if (process := _holder(file))}

    def _wait_for_holder(self, timeout: float) -> None:
        signalled: Holder | None = None
        for number, seconds in ((signal.SIGTERM, timeout), (signal.SIGKILL, KILL_TIMEOUT)):
            signalled = None
            deadline = time.monotonic() + seconds
            while time.monotonic() < deadline:
                if _try_lock(self._handle):
                    return
                holder = self.holder()
                if holder is not None and holder != signalled:
                    holder.signal(number)
                    signalled = holder
                time.sleep(_POLL_INTERVAL)
        raise FailoverError(
            f"Another run{f' (process {signalled.pid})' if signalled else ''} holds {self._file} and does not end. Check "
            "the processes of this user, and what they wait for."
        )


def start_time(pid: int) -> int:
    """Return when a process started, in clock ticks after boot; 0 if it does not exist."""
    try:
        # Split at the last ")", because the second field, the command name, may contain spaces and parentheses.
        return int(Path(f"/proc/{pid}/stat").read_text(encoding="utf-8", errors="replace").rpartition(")")[2].split()[19])
    except (OSError, ValueError, IndexError):
        return 0


def _holder(file: Path) -> Holder | None:
    pid = _locking_process(file)
    process = Holder(pid, start_time(pid))
    return process if process.started else None


def _locking_process(file: Path) -> int:
    """Return the id of the process that has locked a file; 0 if there is none."""
    try:
        status = file.stat()
        lines = _PROC_LOCKS_FILE.read_text(encoding="ascii").splitlines()
    except OSError:
        return 0
    # Example line of /proc/locks: "7: FLOCK  ADVISORY  WRITE 4711 fe:00:2147285 0 EOF"
    locks = [fields for fields in map(str.split, lines) if fields[1:4] == ["FLOCK", "ADVISORY", "WRITE"]]
    device = f"{os.major(status.st_dev):02x}:{os.minor(status.st_dev):02x}"
    for _, _, _, _, pid, file_id, *_ in locks:
        # On btrfs, /proc/locks and stat report different devices. So also accept the inode if the process has the file open.
        if file_id == f"{device}:{status.st_ino}" or (file_id.endswith(f":{status.st_ino}") and _has_file_open(pid, status)):
            return int(pid)
    return 0


def _has_file_open(pid: str, status: os.stat_result) -> bool:
    with suppress(OSError):
        for descriptor in Path(f"/proc/{pid}/fd").iterdir():
            with suppress(OSError):
                if os.path.samestat(descriptor.stat(), status):
                    return True
    return False


def _open(path: Path) -> int:
    try:
        return os.open(path, os.O_RDONLY | os.O_CREAT | os.O_CLOEXEC | os.O_NOFOLLOW, 0o600)
    except OSError as error:
        raise FailoverError(
            f"{path} cannot be opened ({error.strerror}). Run this command as the checker's user. If the directory is "
            "missing, run egi.secrets.deploy.failover."
        ) from None


def _try_lock(handle: int) -> bool:
    try:
        fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError:
        return False
    return True
