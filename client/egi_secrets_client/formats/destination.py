"""Where a command writes its result: standard output, or the file of --output-file."""

from __future__ import annotations

import errno
import io
import os
import re
import signal
import stat
import sys
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path
from typing import IO

from ..base.messages import ProblemError, UsageError, warn
from ..base.private_files import expand_home, private_file

SHARED_DIR_BITS = stat.S_ISVTX | stat.S_IWOTH  # the mode of /tmp
NO_MODES = "Everybody could read it, because its file system cannot keep a file private. Choose another directory"


@contextmanager
def destination(name: str | None = None) -> Iterator[IO[bytes]]:
    """Open the output file, or standard output if `name` is None or `-`.

    Call this before sending a request, so that an unwritable file does not waste a locker's last use.
    """
    if name == "":
        raise UsageError("The file name after -o is empty. For standard output, omit -o")
    if name is None or name == "-":
        if not sys.stdout:
            raise ProblemError("Standard output is closed")
        # Always buffer: with PYTHONUNBUFFERED, a single write could be incomplete.
        with open(sys.stdout.fileno(), "wb", closefd=False) as file:
            yield file
        return
    try:
        with _open(expand_home(name)) as file:
            yield file
    except OSError as error:
        raise ProblemError(f"{name} cannot be written: {error.strerror}") from None


def _open(name: str) -> AbstractContextManager[IO[bytes]]:
    if name.endswith("/"):
        raise IsADirectoryError(errno.EISDIR, os.strerror(errno.EISDIR))
    old = None
    # Stat() also applies the kernel's protection against symlinks that another user has planted in /tmp.
    with suppress(FileNotFoundError):
        old = Path(name).stat()
    if re.match("/dev/(stdout|stderr|fd/)|/proc/[^/]+/fd/", name) or (old and not stat.S_ISREG(old.st_mode)):
        return Path(name).open("ab")
    if not old:
        return _create(name)
    target = Path(name).resolve()
    directory = target.parent.stat()
    # Do not write to another user's file in a directory like /tmp: it may have been planted to capture the secret. Linux
    # applies the same rule with fs.protected_regular.
    if directory.st_mode & SHARED_DIR_BITS == SHARED_DIR_BITS and old.st_uid not in (os.geteuid(), directory.st_uid):
        raise PermissionError(errno.EPERM, "It belongs to another user, in a directory where everybody can write")
    return _overwrite(target, old)


@contextmanager
def _create(name: str) -> Iterator[IO[bytes]]:
    with private_file(name) as file:
        if _is_public(os.fstat(file.fileno())):
            raise PermissionError(errno.EPERM, NO_MODES)
        yield file


def _is_public(info: os.stat_result) -> bool:
    return os.name == "posix" and bool(info.st_mode & stat.S_IROTH)


def _can_be_private(target: Path, old: os.stat_result) -> bool:
    """Try it, because a Windows drive accepts chmod and ignores it."""
    target.chmod(old.st_mode & ~stat.S_IROTH)
    try:
        return not _is_public(target.stat())
    finally:
        target.chmod(old.st_mode)


@contextmanager
def _overwrite(target: Path, old: os.stat_result) -> Iterator[IO[bytes]]:
    """Yield a buffer, then write it into the existing file, which keeps its owner, ACL, links and bind mounts."""
    content, is_public = io.BytesIO(), _is_public(old)
    if is_public and os.geteuid() not in (0, old.st_uid):
        raise PermissionError(errno.EPERM, "Everybody can read it, and only its owner can change that")
    if is_public and not _can_be_private(target, old):
        raise PermissionError(errno.EPERM, NO_MODES)
    with _open_existing(target, old) as file:
        yield content
        if is_public:
            target.chmod(0o600)
            mode = f"{stat.S_IMODE(old.st_mode):04o}"
            warn(f"The mode of {target} has changed from {mode} to 0600. If the value is public, run `chmod {mode}` on it")
            # Somebody may have opened the file already, so prefer a new one. A mount point cannot be replaced.
            if old.st_nlink == 1:
                with suppress(OSError), private_file(str(target)) as new:
                    os.fchown(new.fileno(), old.st_uid, old.st_gid)
                    new.write(content.getvalue())
                    return
        previous = file.read()
        with _signals_postponed():
            try:
                _replace_content(file.fileno(), content.getvalue())
            except OSError:  # such as a full disk
                _replace_content(file.fileno(), previous)
                raise


def _open_existing(target: Path, old: os.stat_result) -> IO[bytes]:
    """Open a file without truncating it. Its owner can also write a key file of mode 0400."""
    if old.st_mode & stat.S_IWUSR:
        return target.open("r+b")
    target.chmod(old.st_mode | stat.S_IWUSR)
    try:
        return target.open("r+b")
    finally:
        target.chmod(old.st_mode)


def _replace_content(descriptor: int, content: bytes) -> None:
    with open(descriptor, "wb", closefd=False) as file:  # a buffer of its own, so that a failed write leaves nothing in one
        file.seek(0)
        file.write(content)
        file.truncate()
    os.fsync(descriptor)


@contextmanager
def _signals_postponed() -> Iterator[None]:
    """Let Ctrl-C, `kill` and a closed terminal take effect only after the block."""
    received: list[int] = []
    numbers = [number for number in signal.Signals if number.name in ("SIGINT", "SIGTERM", "SIGHUP")]
    handlers = {number: signal.signal(number, lambda number, _: received.append(number)) for number in numbers}
    try:
        yield
    finally:
        for number, handler in handlers.items():
            signal.signal(number, handler)
        if received:
            signal.raise_signal(received[0])
