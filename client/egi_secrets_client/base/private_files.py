"""Finds the user's files, and writes and checks files that only their owner may read."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import IO


def expand_home(name: str) -> str:
    """Expand a leading ~, which shells leave alone after @ or =. An existing file or directory of that name wins."""
    if name.startswith("~") and not os.path.lexists(Path(name).parts[0]):
        return os.path.expanduser(name)  # noqa: PTH111 - Path would raise for an unknown user
    return name


@contextmanager
def private_file(name: str) -> Iterator[IO[bytes]]:
    """Write a file atomically, with mode 0600. After an error, an existing file `name` is unchanged."""
    import tempfile

    target = Path(name).resolve()
    descriptor, new = tempfile.mkstemp(prefix=".fedcloud-", dir=target.parent)
    try:
        with os.fdopen(descriptor, "wb") as file:
            yield file
            file.flush()
            os.fsync(descriptor)
        Path(new).replace(target)
    finally:
        Path(new).unlink(missing_ok=True)


def is_private(file: Path | int) -> bool:
    """Return whether a file or a descriptor belongs to this user, and nobody else has access to it."""
    info = os.stat(file)  # noqa: PTH116
    return os.name != "posix" or (not info.st_mode & 0o077 and info.st_uid == os.geteuid())
