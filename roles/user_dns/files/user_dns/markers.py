"""Reads the empty marker files in which jobs record when something last happened."""

from __future__ import annotations

from pathlib import Path


def touched(marker: Path) -> float | None:
    """Return the Unix time of a marker, or None if it does not exist. Unlike `Path.exists()`, other errors are raised."""
    try:
        return marker.stat().st_mtime
    except FileNotFoundError:
        return None
