"""Files that a kill or a power cut leaves either old or new."""

from __future__ import annotations

import json
import os
from pathlib import Path
from typing import Any

from .errors import DamagedError


def read_json(path: Path, **fields: type | tuple[type, ...]) -> dict[str, Any]:
    """Return the object in a file; empty only if the file is missing.

    Args:
        path: the file.
        fields: the fields that it must have, and their types.

    Raises:
        DamagedError: it has no such object.
    """
    try:
        content = json.loads(path.read_text(encoding="utf-8"))
    except FileNotFoundError:
        return {}
    except ValueError:
        raise DamagedError(path) from None
    if not (content and isinstance(content, dict) and all(isinstance(content.get(k), kind) for k, kind in fields.items())):
        raise DamagedError(path)
    return content


def write(path: Path, text: str, mode: int = 0o600) -> None:
    """Replace a file."""
    new = path.with_name(f".{path.name}.new")
    with os.fdopen(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w", encoding="utf-8") as file:
        file.write(text)
        file.flush()
        os.fchmod(file.fileno(), mode)
        os.fsync(file.fileno())
    new.replace(path)
    sync(path.parent)


def sync(path: Path) -> None:
    """Write a file, or the names in a directory, to the disk."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)
