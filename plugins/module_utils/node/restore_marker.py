"""Reads the files with which restore_cluster marks an unfinished restore on its first node."""

from __future__ import annotations

from pathlib import Path
from typing import TypedDict


class Marker(TypedDict):
    """An unfinished restore."""

    backup: str  # SHA-256 of the backup file. Releases up to 1.4.0 leave it empty
    began: float  # in seconds since the epoch
    has_snapshot: bool  # the server has loaded the snapshot
    has_keys: bool  # the node's unseal bundle was written after the restore began


def read(config_dir: Path) -> Marker | None:
    """Return the unfinished restore on this node; None if there is none.

    Raises:
        OSError: a file exists, but cannot be read.
    """
    marker, bundle = config_dir / "restore-in-progress", config_dir / "unseal-bundle.json"
    if not marker.exists():
        return None
    began = marker.stat().st_mtime
    has_keys = bundle.exists() and bundle.stat().st_mtime > began
    return {
        "backup": marker.read_text(errors="replace").strip(),
        "began": began,
        # The copy of the snapshot remains if the run was killed just before its removal, and operators then ran unseal.
        "has_snapshot": has_keys or not (config_dir / "restore.snap").exists(),
        "has_keys": has_keys,
    }
