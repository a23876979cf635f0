"""Reads the files with which restore_cluster describes a restore on a node.

The record `restore.json` is in the data directory, so it moves with the data. Its copy in the configuration directory stays
with the unseal bundle. If the two have different ids, somebody has exchanged the data since the restore. When that other
data is unsealed, the copy becomes `restore-abandoned.json`, which stays until all members are healthy voters. The marker
`restore-in-progress` exists only on the first node, until the restore is finished.
"""

from __future__ import annotations

import json
import os
import re
from dataclasses import dataclass
from pathlib import Path
from typing import TypedDict

from ..common.file_types import exists

RECORD = "restore.json"
ABANDONED_RECORD = "restore-abandoned.json"
FORMAT = 1
_MAX_RECORD_BYTES = 1024


class Marker(TypedDict):
    """An unfinished restore."""

    id: str  # empty if the record is missing or damaged
    backup: str  # SHA-256 of the backup file
    began: float  # in seconds since the epoch
    abandoned: bool  # the data directory no longer has the data of this restore
    has_snapshot: bool  # the server has loaded the snapshot
    has_keys: bool  # the node's unseal bundle was written after the restore began
    run_ended: bool  # the playbook has ended, and only the first unseal was missing


class RestoredKeys(TypedDict):
    """The ids of unseal bundles that restores have written on a node. Each is empty if there is none."""

    of_data: str  # written for the data that is on the disk
    left_behind: str  # written for data that is no longer there


class RestoreIds(TypedDict):
    """The ids of the restores that a node has taken part in. Each is empty if there is none."""

    of_data: str  # its data is on the disk
    left_behind: str  # its data is no longer there
    abandoned: str  # its data is no longer there, and a playbook has seen the other data unsealed


@dataclass(frozen=True)
class _Record:
    id: str = ""
    backup: str = ""
    bundle_id: str = ""
    run_ended: bool = False


def read(config_dir: Path, data_dir: Path) -> Marker | None:
    """Return the unfinished restore on this node; None if there is none.

    Raises:
        OSError: the marker exists, but cannot be read.
    """
    marker, bundle = config_dir / "restore-in-progress", config_dir / "unseal-bundle.json"
    if not exists(marker):
        return None
    backup, began = marker.read_text(errors="replace").strip(), marker.stat().st_mtime
    record = _record_in(config_dir)
    if backup != record.backup:  # the record describes another restore
        record = _Record()
    has_keys = exists(bundle) and bundle.stat().st_mtime > began
    return {
        "id": record.id,
        "backup": backup,
        "began": began,
        "abandoned": record.id not in ("", _record_in(data_dir).id),
        # The copy of the snapshot remains if the run was killed just before its removal, and operators then ran unseal.
        "has_snapshot": has_keys or not exists(config_dir / "restore.snap"),
        "has_keys": has_keys,
        "run_ended": record.run_ended,
    }


def restored_keys(config_dir: Path, data_dir: Path) -> RestoredKeys:
    """Return which unseal bundles the restores on this node have written, including finished restores."""
    of_data, written = _record_in(data_dir).bundle_id, _record_in(config_dir).bundle_id
    return {"of_data": of_data, "left_behind": "" if written == of_data else written}


def restore_ids(config_dir: Path, data_dir: Path) -> RestoreIds:
    """Return which restore the data of this node is from, and which restores have lost their data here."""
    of_data, written, abandoned = (
        record.id for record in (_record_in(data_dir), _record_in(config_dir), _record_in(config_dir, ABANDONED_RECORD))
    )
    return {
        "of_data": of_data,
        "left_behind": "" if written == of_data else written,
        "abandoned": "" if abandoned == of_data else abandoned,
    }


def _record_in(directory: Path, name: str = RECORD) -> _Record:
    """Return the record, or an empty one if it is missing or damaged.

    The server's user can replace the file with anything, such as a link or a named pipe.
    """
    try:
        descriptor = os.open(directory / name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
        try:
            content = json.loads(os.read(descriptor, _MAX_RECORD_BYTES))
        finally:
            os.close(descriptor)
        record = _Record(content["id"], content["backup"], content["bundle_id"], content.get("run_ended") is True)
        valid = all(re.fullmatch("[0-9a-f]{64}", each) for each in (record.id, record.backup, record.bundle_id))
        return record if valid and content["format"] == FORMAT else _Record()
    except (OSError, ValueError, KeyError, TypeError, RecursionError):
        return _Record()
