"""Updates this node's entries in the takeover record, and copies the record into a report for the health checks.

A missed rotation is repaired when the server starts with data that includes it. The server does not say with which data it
has started. So each run records the node's Raft position, and after a restart the last one is a lower bound.
"""

from __future__ import annotations

import hashlib
import json
import time
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path

from ...backup_base.api import Api
from ...backup_base.errors import BackupError
from ...common import files
from ...node import missing_key, settings
from ...node.takeover_record import PATH, ChangedAudit, Position, Record

REPORT = Path("/var/lib/secrets-users-path/takeover.json")
# The server's unit copies its configuration at each start: see node/state.py.
_STARTED = (Path("/run/openbao-started/openbao.hcl"), Path("/run/vault-started/vault.hcl"))


@dataclass(frozen=True)
class _Report:
    """What a run leaves for the next run, and for the health checks.

    Attributes:
        start: identifies the last start of the server.
        applied: the last Raft position that the server reported.
        started_with: a lower bound for the Raft position at that start.
        record: the text of the record.
        time: when the record was read, in seconds since the epoch.
    """

    start: int = 0
    applied: Position = field(default_factory=Position)
    started_with: Position = field(default_factory=Position)
    record: str = ""
    time: float = 0.0


def update(api: Api, file: Path = REPORT, started: Path | None = None) -> None:
    """Update the record and the report. If the cluster is unavailable or another node writes first, the next run retries.

    Args:
        api: the API client of this node.
        file: the report.
        started: the copy of the configuration from the server's last start.
    """
    started = started or next(filter(Path.exists, _STARTED), _STARTED[0])
    report = _read(file)
    with suppress(BackupError, OSError):
        _, leader = api.anonymous("GET", "sys/leader")
        # Detect a restart after the request, so that the position of a new process is never recorded for the previous one.
        if (start := started.stat().st_mtime_ns) != report.start:
            report = replace(report, start=start, started_with=report.applied)
        applied = Position(int(leader.get("raft_applied_index") or 0), missing_key.term_in(leader.get("errors")))
        if 0 < applied.index < report.started_with.index:  # its data was replaced
            report = replace(report, started_with=Position())
        if applied != Position():
            report = replace(report, applied=applied)
        record, audit = Record.from_response(api.read(PATH)), _audit_digests(started.read_text(errors="replace"))
        if leader.get("is_self"):
            wanted = _as_active(api, record, audit)
        else:
            wanted = _as_standby(api.node, record, audit, report.started_with)
        report = replace(report, record=wanted.text(), time=time.time())
        if wanted != record:
            api.write(PATH, wanted.request_body())
    with suppress(OSError):  # a full disk has its own check
        files.write(file, json.dumps(asdict(report)))


def _as_active(api: Api, record: Record, audit: Mapping[str, str]) -> Record:
    """Remove the entries of this node, which has taken over, and of nodes that are no longer members."""
    members = api.read("sys/storage/raft/autopilot/state").get("servers") if record.nodes else None
    removed = [node for node in record.nodes if members and node not in members]
    return replace(record.without(api.node, *removed), audit=audit)


def _as_standby(node: str, record: Record, audit: Mapping[str, str], started_with: Position) -> Record:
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
