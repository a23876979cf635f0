"""A pytest plugin for `make test` that keeps the tests' files in memory, so that no server waits for a disk."""

import os
import tempfile

import pytest

MEMORY = "/dev/shm"
NEEDED = 2 * 2**30  # bytes


def is_usable() -> bool:
    """In a container, the directory is often small, and cannot hold the tests' scripts."""
    if not os.access(MEMORY, os.W_OK):
        return False
    found = os.statvfs(MEMORY)
    return found.f_bavail * found.f_frsize >= NEEDED and not found.f_flag & os.ST_NOEXEC


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config: pytest.Config) -> None:
    """Choose the directory, unless the user has, or xdist for its workers."""
    if not config.option.basetemp and is_usable():
        folder = tempfile.TemporaryDirectory(dir=MEMORY)
        config.add_cleanup(folder.cleanup)
        config.option.basetemp = folder.name
