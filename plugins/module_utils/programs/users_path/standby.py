"""Updates this node's entries in the takeover record, which lists the standbys that cannot become active.

The record is also copied into a local report for the health checks.

A standby that missed an encryption key rotation recovers when it restarts with data that includes the new key. The server
does not report its Raft position at startup. So each run saves the current position, and the last one saved before a restart
serves as a lower bound.
"""

from __future__ import annotations

import hashlib
import json
import time
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path

from ...common import files
from ...common.backup_errors import BackupError
from ...common.file_types import exists
from ...node import missing_key, settings
from ...node.takeover_record import COPY, PATH, ChangedAudit, Position, Record
from ...node_api.api import Api

# The systemd unit copies the server's configuration here at each start, so the mtime identifies the start (node/state.py).
_STARTUP_CONFIG_COPIES = (Path("/run/openbao-started/openbao.hcl"), Path("/run/vault-started/vault.hcl"))


@dataclass(frozen=True)
class _Report:
    """The local state that is saved for the next run, and for the health checks.

    Attributes:
        start: identifies the last start of the server.
        applied: the last Raft position that the server reported.
        started_with: a lower bound for the Raft position at that start.
        record: the serialised takeover record.
        time: when the record was read, in seconds since the epoch.
    """

    start: int = 0
    applied: Position = field(default_factory=Position)
    started_with: Position = field(default_factory=Position)
    record: str = ""
    time: float = 0.0


def update(api: Api, file: Path = COPY, started: Path | None = None) -> None:
    """Update the takeover record and the local report. After an outage or a write conflict, the next run retries.

    Args:
        api: the API client of this node.
        file: the report.
        started: the copy of the configuration from the server's last start.
    """
    started = started or next(filter(exists, _STARTUP_CONFIG_COPIES), _STARTUP_CONFIG_COPIES[0])
    report = _read(file)
    with suppress(BackupError, OSError):
        _, leader = api.anonymous("GET", "sys/leader")
        # Check for a restart only after the request, so that a new process's Raft position is never attributed to the old
        # one.
        if (start := started.stat().st_mtime_ns) != report.start:
            report = replace(report, start=start, started_with=report.applied)
        applied = Position(int(leader.get("raft_applied_index") or 0), missing_key.term_in(leader.get("errors")))
        if 0 < applied.index < report.started_with.index:  # the index went backwards, so the node's data was replaced
            report = replace(report, started_with=Position())
        if applied != Position():
            report = replace(report, applied=applied)
        record, audit = Record.from_response(api.read(PATH)), _audit_digests(started.read_text(errors="replace"))
        if leader.get("is_self"):
            wanted = _update_record_as_active(api, record, audit)
        else:
            wanted = _update_record_as_standby(api.node, record, audit, report.started_with)
        report = replace(report, record=wanted.text(), time=time.time())
        if wanted != record:
            api.write(PATH, wanted.request_body())
    with suppress(OSError):  # a separate health check reports a full disk
        files.write(file, json.dumps(asdict(report)))


def _update_record_as_active(api: Api, record: Record, audit: Mapping[str, str]) -> Record:
    """Return the takeover record without this node, which is now active, and without nodes that are no longer members."""
    members = api.read("sys/storage/raft/autopilot/state").get("servers") if record.nodes else None
    removed = [node for node in record.nodes if members and node not in members]
    return replace(record.without(api.node, *removed), audit=audit)


def _update_record_as_standby(node: str, record: Record, audit: Mapping[str, str], started_with: Position) -> Record:
    wanted = record.without(node)
    if node in record.missed and not started_with.includes(record.missed[node]):
        wanted = replace(wanted, missed=record.missed)
    if changed := settings.changed_devices(record.audit, audit):
        wanted = replace(wanted, changed_audit={**wanted.changed_audit, node: ChangedAudit(changed[0], time.time())})
    return wanted


def _audit_digests(configuration: str) -> dict[str, str]:
    return {
        name: hashlib.sha256(json.dumps(device, sort_keys=True).encode()).hexdigest()
        for name, device in settings.audit_devices(configuration).items()
    }


def _read(file: Path) -> _Report:
    data = files.read_or_empty(file)
    try:
        applied, started_with = (Position(int(data[k]["index"]), int(data[k]["term"])) for k in ("applied", "started_with"))
        return _Report(int(data["start"]), applied, started_with, str(data["record"]), float(data["time"]))
    except (KeyError, TypeError, ValueError):
        return _Report()
