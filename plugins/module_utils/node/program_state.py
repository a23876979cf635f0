"""Reads what a host has of one of our programs, for the module `program_state`. Changes nothing.

A path that cannot be read counts as wrong, so that the task which repairs it runs and reports the error.
"""

from __future__ import annotations

import os
import pwd
from collections.abc import Iterable
from importlib.util import cache_from_source
from pathlib import Path

from ..common.file_types import is_dir, is_symlink


def compiled_files(library: Path) -> list[str]:
    """Return the Python files below a directory, or none if one of them lacks current bytecode for this Python."""
    try:
        files = sorted(library.rglob("*.py"))
        is_compiled = all(Path(cache_from_source(str(file))).stat().st_mtime > file.stat().st_mtime for file in files)
    except OSError:
        return []
    return [str(file) for file in files] if is_compiled else []


def owns_all(user: str, directories: Iterable[Path]) -> bool:
    """Return whether a user owns these directories and all in them. No symbolic link is followed."""
    try:
        uid, pending = pwd.getpwnam(user).pw_uid, list(directories)
        while pending:
            path = pending.pop()
            if path.lstat().st_uid != uid:
                return False
            if is_dir(path) and not is_symlink(path):
                pending += path.iterdir()
    except (KeyError, OSError):
        return False
    return True


def accessor(directory: Path) -> str:
    """Return the accessor of the secret id in a directory; empty if the credentials are missing or incomplete."""
    try:
        if not all((directory / name).stat().st_size for name in ("role-id", "secret-id")):
            return ""
        # The file belongs to the program's user, who must not make root print another file.
        descriptor = os.open(directory / "secret-id.accessor", os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
        with os.fdopen(descriptor, encoding="ascii", errors="replace") as file:
            return file.read().strip()
    except OSError:
        return ""
