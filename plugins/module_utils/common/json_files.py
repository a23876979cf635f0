"""Small files in which a program keeps its state."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from . import files


def read(path: Path) -> dict[str, Any]:
    """Return a file's JSON object. A missing, damaged or unreadable file counts as empty, so that it cannot stop a job.

    If an empty result could delete or overwrite data, use `files.read_json` instead.
    """
    try:
        return files.read_or_empty(path)
    except OSError:
        return {}


def write(path: Path, content: Mapping[str, Any]) -> None:
    """Replace a file atomically."""
    files.write(path, json.dumps(content))
