"""Where a command writes its result: standard output, or the file of --output-file."""

from __future__ import annotations

import errno
import io
import os
import re
import stat
import sys
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path
from typing import IO

from ..base.messages import ProblemError, UsageError
from ..base.private_files import expand_home, private_file

SHARED_DIR_BITS = stat.S_ISVTX | stat.S_IWOTH  # the mode of /tmp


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
        return private_file(name)
    target = Path(name).resolve()
    directory = target.parent.stat()
    # Do not write to another user's file in a directory like /tmp: it may have been planted to capture the secret. Linux
    # applies the same rule with fs.protected_regular.
    if directory.st_mode & SHARED_DIR_BITS == SHARED_DIR_BITS and old.st_uid not in (os.geteuid(), directory.st_uid):
        raise PermissionError(errno.EPERM, "It belongs to another user, in a directory where everybody can write")
    return _overwrite(target, old)


@contextmanager
def _overwrite(target: Path, old: os.stat_result) -> Iterator[IO[bytes]]:
    """Yield a buffer, then write it into the existing file, which keeps its owner, ACL, links and bind mounts."""
    content, is_public = io.BytesIO(), os.name == "posix" and old.st_mode & stat.S_IROTH
    if is_public and os.geteuid() not in (0, old.st_uid):
        raise PermissionError(errno.EPERM, "Everybody can read it, and only its owner can change that")
    with _open_existing(target, old) as file:
        yield content
        if is_public:
            target.chmod(0o600)
            # Somebody may have opened the file already, so prefer a new one. A mount point cannot be replaced.
            if old.st_nlink == 1:
                with suppress(OSError), private_file(str(target)) as new:
                    os.fchown(new.fileno(), old.st_uid, old.st_gid)
                    new.write(content.getvalue())
                    return
        _reserve_space(file.fileno(), content.tell())
        file.write(content.getvalue())
        file.truncate()
        os.fsync(file.fileno())


def _open_existing(target: Path, old: os.stat_result) -> IO[bytes]:
    """Open a file without truncating it. Its owner can also write a key file of mode 0400."""
    if old.st_mode & stat.S_IWUSR:
        return target.open("r+b")
    target.chmod(old.st_mode | stat.S_IWUSR)
    try:
        return target.open("r+b")
    finally:
        target.chmod(old.st_mode)


def _reserve_space(descriptor: int, size: int) -> None:
    """Fail before the old content is overwritten if the new content does not fit on the disk."""
    old_size = os.fstat(descriptor).st_size
    if size > old_size and hasattr(os, "posix_fallocate"):
        try:
            os.posix_fallocate(descriptor, old_size, size - old_size)
        except OSError as error:
            os.ftruncate(descriptor, old_size)
            if error.errno in (errno.ENOSPC, errno.EDQUOT, errno.EFBIG):  # other errors: the file system lacks the call
                raise
