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

OWNER_AND_GROUP = stat.S_IRWXU | stat.S_IRWXG
SHARED_DIRECTORY = stat.S_ISVTX | stat.S_IWOTH  # the mode of /tmp


@contextmanager
def destination(name: str | None = None) -> Iterator[IO[bytes]]:
    """Open a file, or standard output if there is no name. Open it before a request, which can be a locker's last use."""
    if not name:
        if not sys.stdout:
            raise ProblemError("Standard output is closed")
        # Always buffer: with PYTHONUNBUFFERED, a single write could be incomplete.
        with open(sys.stdout.fileno(), "wb", closefd=False) as file:
            yield file
        return
    try:
        with _open(name) as file:
            yield file
    except OSError as error:
        raise ProblemError(f"{name} cannot be written: {error.strerror}") from None


def _open(name: str) -> AbstractContextManager[IO[bytes]]:
    if name.endswith("/"):
        raise IsADirectoryError(errno.EISDIR, os.strerror(errno.EISDIR))
    old = None
    with suppress(FileNotFoundError):  # the kernel refuses here to follow a link that another user has put into /tmp
        old = Path(name).stat()
    if re.match("/dev/(stdout|stderr|fd/)|/proc/[^/]+/fd/", name) or (old and not stat.S_ISREG(old.st_mode)):
        return Path(name).open("ab")
    target = Path(name).resolve()
    directory = target.parent.stat()
    # Anybody can create a file in /tmp and wait for a secret. Linux has the same rule: fs.protected_regular.
    if (
        old
        and directory.st_mode & SHARED_DIRECTORY == SHARED_DIRECTORY
        and old.st_uid not in (os.geteuid(), directory.st_uid)
    ):
        if os.geteuid() not in (0, directory.st_uid):
            raise PermissionError(errno.EPERM, "It belongs to another user, in a directory where everybody can write")
        warn(f"{name} belongs to another user, in a directory where everybody can write. Only you can read the new file")
        old = None
    return _regular_file(target, old)


@contextmanager
def _regular_file(target: Path, old: os.stat_result | None) -> Iterator[IO[bytes]]:
    """Collect the content, then replace the file in one step. Write in place if a new file cannot stand in for `old`."""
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
            _fill(new, content.getvalue())
            try:
                Path(name).replace(target)
                return
            except OSError:  # such as a single file that is mounted into a container
                if not is_writable:
                    raise
        _write_in_place(target, content.getvalue())


def _copy_permissions(new: int, target: Path, old: os.stat_result) -> bool:
    """Give a new file the owner, the group and their permissions. Return whether it can replace the old one unnoticed."""
    if os.name != "posix":
        return False
    try:
        os.fchown(new, old.st_uid, old.st_gid)
        os.fchmod(new, old.st_mode & OWNER_AND_GROUP)
    except OSError:
        return False
    if _attributes(new) != _attributes(target):  # with an ACL, the group's bits are not the group's permissions
        os.fchmod(new, old.st_mode & stat.S_IRWXU)
        return False
    return old.st_nlink == 1


def _attributes(file: int | Path) -> dict[str, bytes]:
    """Return the extended attributes, which hold the ACL and the SELinux label."""
    with suppress(OSError, AttributeError):  # not every system has them
        return {name: os.getxattr(file, name) for name in os.listxattr(file)}
    return {}


def _write_in_place(target: Path, content: bytes) -> None:
    with open(target, "wb", opener=lambda name, flags: os.open(name, flags & ~(os.O_TRUNC | os.O_CREAT))) as file:
        mode = os.fstat(file.fileno()).st_mode
        if mode & stat.S_IRWXO:
            try:
                target.chmod(mode & OWNER_AND_GROUP)
            except OSError:
                warn(f"Other users have access to {target}. Ask its owner to run: chmod o= {target}")
        _fill(file, content)


def _fill(file: IO[bytes], content: bytes) -> None:
    with file:
        file.write(content)
        file.truncate()
        os.fsync(file.fileno())
