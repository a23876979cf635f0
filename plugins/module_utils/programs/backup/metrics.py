"""Writes the backup metrics for the Prometheus node exporter."""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ...common import metrics
from ...node.backup_dates import dates, is_future
from ...node_api.settings import SSH_KEY, Settings
from . import audit, history
from .recipients import OperatorKey
from .storage import Stored

_FILE = Path("/var/lib/secrets-metrics/backup/backup.prom")  # for the textfile collector


def write(
    settings: Settings,
    backups: Iterable[Stored],
    rehearsed: Mapping[str, Any] | None,
    keys: Iterable[OperatorKey],
    unreadable: int,
) -> None:
    """Replace the metrics file atomically.

    If there is no backup or restore rehearsal yet, the installation time is reported instead. Future dates are ignored.

    Args:
        settings: the settings of this host.
        backups: the backups on this host, in the order of their arrival.
        rehearsed: the last rehearsal of a restore, as `opened.last_rehearsal` returns it.
        keys: the operators' PGP keys.
        unreadable: the number of state files that cannot be read.
    """
    backups, now, backup_history = list(backups), time.time(), history.read(settings.storage)
    dated = [backup for backup in backups if not is_future(backup.received, now)]
    verified = [backup for backup in dated if backup.verified]
    last_results = {backup.sender: backup.verified for backup in dated if backup.verified is not None}
    installed = int((settings.directory / SSH_KEY).stat().st_mtime)
    installed = 0 if is_future(installed, now) else installed
    rehearsed = None if rehearsed and is_future(rehearsed["time"], now) else rehearsed
    values = {
        "interval_seconds": settings.interval,
        "verified_timestamp_seconds": max((dates(item.received, item.taken)[0] for item in verified), default=installed),
        "rehearsed_timestamp_seconds": rehearsed["time"] if rehearsed else installed,
        "ever_verified": int(bool(verified)),
        "ever_rehearsed": int(bool(rehearsed)),
        "newest_damaged": int(any(last_results.get(member) is False for member in settings.audit_days)),
        "unreadable_files": unreadable + sum(backup.is_unknown for backup in backups),
        "future_dates": len(backups) - len(dated),
        "room_low": len(history.senders_low_on_space(backup_history, settings.audit_days)),
        "raft_key_unchanged_seconds": round(history.raft_key_age(backup_history, settings.audit_days)),
        "audit_files_altered": sum(
            len(files) for item in audit.problems(settings.storage, settings.audit_days).values() for files in item.values()
        ),
    }
    if settings.copy_to:
        values["newest_copied"] = int(not verified or verified[-1].copied_to == settings.copy_to)
    lines = [_line(name, value) for name, value in values.items()]
    # The `seal` label identifies the unseal key. Different labels show that no restore was rehearsed since the last rekey.
    if verified:
        lines.append(_line("keys_timestamp_seconds", verified[-1].received, seal=verified[-1].seal))
    if rehearsed:
        lines.append(_line("rehearsed_keys", 1, seal=rehearsed["seal"]))
    for key in keys:
        lines.append(_line("key_usable", int(not key.problem), operator=key.operator))
        if key.expires:
            lines.append(_line("key_expires_timestamp_seconds", key.expires, operator=key.operator))
    metrics.write(_FILE, lines)


def _line(metric: str, value: float, **labels: str) -> str:
    return metrics.line(f"secrets_backup_{metric}", value, **labels)
