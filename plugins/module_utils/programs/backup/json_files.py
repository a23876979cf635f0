"""Small files in which the program keeps its state."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any


def read(path: Path) -> dict[str, Any]:
    """Return the content of a file; empty if it is missing or damaged."""
    try:
        content: dict[str, Any] = json.loads(path.read_text())
    except (OSError, ValueError):
        return {}
    return content


def write(path: Path, content: Mapping[str, Any]) -> None:
    """Replace a file atomically."""
    new = path.with_suffix(".new")
    new.write_text(json.dumps(content))
    new.replace(path)
