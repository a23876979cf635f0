"""Metrics for the Prometheus node exporter."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from . import audit
from .recipients import OperatorKey
from .settings import SSH_KEY, Settings
from .storage import Stored

_FILE = Path("/var/lib/secrets-metrics/backup/backup.prom")  # for the textfile collector


def write(
    settings: Settings, backups: Iterable[Stored], rehearsed: Mapping[str, Any] | None, keys: Iterable[OperatorKey]
) -> None:
    """Replace the file atomically. Without a backup or a rehearsal, its time is that of the installation.

    Args:
        settings: of this host.
        backups: the backups on this host.
        rehearsed: the last rehearsal of a restore, as `opened.last_rehearsal` returns it.
        keys: the operators' PGP keys.
    """
    backups = list(backups)
    verified = [each for each in backups if each.verified]
    checked = [each.verified for each in backups if each.verified is not None]
    installed = int((settings.directory / SSH_KEY).stat().st_mtime)
    values = {
        "interval_seconds": settings.interval,
        "verified_timestamp_seconds": max((each.received for each in verified), default=installed),
        "rehearsed_timestamp_seconds": rehearsed["time"] if rehearsed else installed,
        "ever_verified": int(bool(verified)),
        "ever_rehearsed": int(bool(rehearsed)),
        "newest_damaged": int(checked[-1:] == [False]),
        "audit_files_altered": sum(
            len(files) for each in audit.problems(settings.storage, settings.audit_days).values() for files in each.values()
        ),
    }
    if settings.copy_to:
        values["newest_copied"] = int(not verified or verified[-1].copied_to == settings.copy_to)
    # After a rekey, the keys of the newest backup are no longer those of the last rehearsal.
    if verified:
        values[f'keys_timestamp_seconds{{seal="{verified[-1].seal}"}}'] = verified[-1].received
    if rehearsed:
        values[f'rehearsed_keys{{seal="{rehearsed["seal"]}"}}'] = 1
    for key in keys:
        label = f"{{operator={json.dumps(key.operator, ensure_ascii=False)}}}"
        values[f"key_usable{label}"] = int(not key.problem)
        if key.expires:
            values[f"key_expires_timestamp_seconds{label}"] = key.expires
    new = _FILE.with_suffix(".new")
    new.write_text("".join(f"secrets_backup_{name} {value}\n" for name, value in values.items()))
    new.chmod(0o644)
    new.replace(_FILE)
