"""Says whether a path exists, and what it is. Unlike the methods of `Path`, it never takes "unknown" for "missing".

From Python 3.14 on, `Path.exists()`, `is_file()`, `is_dir()` and `is_symlink()` return False for every error, such as a
directory that may not be entered, or a failing disk. These functions raise that `OSError` with every version of Python.
"""

from __future__ import annotations

import errno
import stat
from pathlib import Path

_MISSING = (errno.ENOENT, errno.ENOTDIR, errno.ELOOP, errno.ENAMETOOLONG)  # a loop of links is a broken link


def exists(path: Path) -> bool:
    """Return whether the path exists. A broken link does not."""
    return _mode(path) is not None


def is_file(path: Path) -> bool:
    """Return whether the path is a regular file, or a link to one."""
    return stat.S_ISREG(_mode(path) or 0)


def is_dir(path: Path) -> bool:
    """Return whether the path is a directory, or a link to one."""
    return stat.S_ISDIR(_mode(path) or 0)


def is_symlink(path: Path) -> bool:
    """Return whether the path is a symbolic link, which may be broken."""
    return stat.S_ISLNK(_mode(path, follow_symlinks=False) or 0)


def _mode(path: Path, *, follow_symlinks: bool = True) -> int | None:
    try:
        return (path.stat() if follow_symlinks else path.lstat()).st_mode
    except ValueError:  # no file can have this name, for example because of a zero byte
        return None
    except OSError as error:
        if error.errno in _MISSING:
            return None
        raise
