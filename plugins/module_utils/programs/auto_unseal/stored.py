"""Reads the JSON state files of auto-unseal. A damaged file raises an error that points to the repair instructions."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ...common import files
from .errors import DamagedError


def read_json(path: Path, **fields: type | tuple[type, ...]) -> dict[str, Any]:
    """Return the object in a file; empty only if the file is missing.

    Args:
        path: the file.
        fields: the fields that it must have, and their types.

    Raises:
        DamagedError: the file has no JSON object with these fields.
    """
    try:
        return files.read_json(path, **fields)
    except files.DamagedError:
        raise DamagedError(path) from None
