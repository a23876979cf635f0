"""Where a command writes its result: standard output, or the file of --output-file."""

from __future__ import annotations

import errno
import io
import os
import re
import stat
import sys
from collections.abc import Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager, suppress
from pathlib import Path
from typing import IO

from ..base.messages import ProblemError, warn
from ..base.private_files import expand_home

OWNER_AND_GROUP_BITS = stat.S_IRWXU | stat.S_IRWXG
SHARED_DIR_BITS = stat.S_ISVTX | stat.S_IWOTH  # the mode of /tmp


@contextmanager
def destination(name: str | None = None) -> Iterator[IO[bytes]]:
    """Open the output file, or standard output if `name` is empty.

    Call this before sending a request, so that an unwritable file does not waste a locker's last use.
    """
    if name == "":
        warn("The file name after -o is empty, so the result goes to standard output")
    elif name == "-":
        warn("`-o -` writes a file with the name `-`. For standard output, omit -o")
    if not name:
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
    target = Path(name).resolve()
    directory = target.parent.stat()
    # Do not write to another user's file in a directory like /tmp: it may have been planted to capture the secret. Linux
    # applies the same rule with fs.protected_regular.
    if old and directory.st_mode & SHARED_DIR_BITS == SHARED_DIR_BITS and old.st_uid not in (os.geteuid(), directory.st_uid):
        if os.geteuid() not in (0, directory.st_uid):
            raise PermissionError(errno.EPERM, "It belongs to another user, in a directory where everybody can write")
        warn(f"{name} belongs to another user, in a directory where everybody can write. Only you can read the new file")
        old = None
    return _write_regular_file(target, old)


@contextmanager
def _write_regular_file(target: Path, old: os.stat_result | None) -> Iterator[IO[bytes]]:
    """Yield a buffer, then atomically replace `target` with its content.

    Fall back to writing in place if replacing the file fails, or would lose its owner, attributes or hard links.
    """
    import tempfile

    content, is_writable = io.BytesIO(), old is not None and os.access(target, os.W_OK)
    with ExitStack() as stack:
        new = None
        try:
            descriptor, name = tempfile.mkstemp(prefix=".fedcloud-", dir=target.parent)
        except OSError:
            if not is_writable:
                raise
        else:
            stack.callback(Path(name).unlink, missing_ok=True)
            new = stack.enter_context(os.fdopen(descriptor, "wb"))
            if old and not _copy_permissions(descriptor, target, old):
                if is_writable:
                    new = None
                else:
                    warn(f"You cannot write to {target}, so it is replaced. Check its owner, permissions and hard links")
        yield content
        if new:
            _write_and_sync(new, content.getvalue())
            try:
                Path(name).replace(target)
                return
            except OSError:  # the rename fails, for example, if the file is bind-mounted into a container
                if not is_writable:
                    raise
        _write_in_place(target, content.getvalue())


def _copy_permissions(new: int, target: Path, old: os.stat_result) -> bool:
    """Copy the ownership and the owner and group permissions of the old file to the new one.

    Return whether the new file can replace it without losing ownership, extended attributes or hard links.
    """
    if os.name != "posix":
        return False
    try:
        os.fchown(new, old.st_uid, old.st_gid)
        os.fchmod(new, old.st_mode & OWNER_AND_GROUP_BITS)
    except OSError:
        return False
    if _extended_attributes(new) != _extended_attributes(target):
        # With an ACL, the group bits are the ACL mask rather than the group's permissions, so clear them.
        os.fchmod(new, old.st_mode & stat.S_IRWXU)
        return False
    return old.st_nlink == 1


def _extended_attributes(file: int | Path) -> dict[str, bytes]:
    """Return the extended attributes, which hold the ACL and the SELinux label."""
    with suppress(OSError, AttributeError):  # not every system has them
        return {name: os.getxattr(file, name) for name in os.listxattr(file)}
    return {}


def _write_in_place(target: Path, content: bytes) -> None:
    with open(target, "wb", opener=lambda name, flags: os.open(name, flags & ~(os.O_TRUNC | os.O_CREAT))) as file:
        mode = os.fstat(file.fileno()).st_mode
        if mode & stat.S_IRWXO:
            try:
                target.chmod(mode & OWNER_AND_GROUP_BITS)
            except OSError:
                warn(f"Other users have access to {target}. Ask its owner to run: chmod o= {target}")
        _reserve_space(file.fileno(), len(content))
        _write_and_sync(file, content)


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


def _write_and_sync(file: IO[bytes], content: bytes) -> None:
    with file:
        file.write(content)
        file.truncate()
        os.fsync(file.fileno())
