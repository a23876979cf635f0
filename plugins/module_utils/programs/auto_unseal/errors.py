"""The errors of this program."""

from pathlib import Path


class UnsealError(Exception):
    """An auto-unseal failure. The message is written for the operator, and contains no secret."""


class DamagedError(UnsealError):
    """A file exists, but its content is invalid. Callers must not treat it as a missing file."""

    def __init__(self, path: Path) -> None:
        super().__init__(f'{path} is damaged. Repair it as in docs/auto-unseal.md, "A damaged file".')
