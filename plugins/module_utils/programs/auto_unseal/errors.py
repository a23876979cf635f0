"""The errors of this program."""

from pathlib import Path


class UnsealError(Exception):
    """Something failed. The message is for the operator, and has no secret."""


class DamagedError(UnsealError):
    """A file exists, but its content cannot be used. That never counts as a missing file."""

    def __init__(self, path: Path) -> None:
        super().__init__(f'{path} is damaged. Repair it as in docs/auto-unseal.md, "A damaged file".')
