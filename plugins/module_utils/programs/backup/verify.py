"""Verify received backups, unattended and without the operators' key shares.

A backup passes if it is complete and not older than its sender's earlier backups, if a server of the cluster's release can
restore it, and if the snapshot's threshold matches the included unseal bundle. This does not prove that the operators'
shares can decrypt it: only a restore with those shares does.
"""

from __future__ import annotations

import hashlib
import json
import os
import tempfile
import time
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path

from ...backup_base import snapshots
from ...backup_base.errors import BackupError, ServerError
from ...backup_base.settings import Settings
from ...backup_base.trial import temporary_server
from . import audit, history, package, retention, storage
from .history import History
from .storage import Stored

RESTORED = "restored"  # file in the state directory: time of the last restore of the cluster, which began a new Raft log
_RETRY_PERIOD = 3600.0  # seconds
_ROOT_KEY_PATH = "core/hsm/barrier-unseal-keys"  # the cluster's root key, encrypted with the unseal key
_RAFT_KEY_PATH = "core/raft/tls"  # the encrypted Raft TLS key, which the active node rotates daily: see node/raft_key.py
# A Raft TLS entry of this size contains two keys (one takes 1700 bytes). Such an entry is ignored, because it does not
# change while a member is down.
_TWO_RAFT_KEYS_MIN_BYTES = 2400


def run(settings: Settings, state: Path) -> list[Stored]:
    """Verify all backups that were not verified yet, and remove those that are not kept any more.

    Args:
        settings: the settings of this host.
        state: the program's state directory.

    Returns:
        The backups on this host afterwards.
    """
    backups = storage.stored(settings.storage)
    observed = {stored.name: stored.received for stored in backups}, time.time(), time.monotonic(), _last_restore_time(state)
    backup_history = history.read(settings.storage) or History.begin(*observed)
    backup_history.advance(*observed)
    backups.sort(key=lambda stored: backup_history.arrived[stored.name])
    for position, backup in enumerate(backups):
        if backup.verified is None:
            backups[position] = _verify(settings, state, backup, backups, backup_history)
            if backups[position].verified is not None:
                storage.record(settings.storage, backups[position])
    decision = retention.decide(settings, backup_history, backups, storage.spare(settings.storage))
    storage.remove(settings.storage, decision.expired)
    # Save first, so that a failed write cannot bypass the rate limit on pruning.
    history.write(settings.storage, backup_history)
    for stored in decision.thinned:
        print(f"{stored.name}: deleted early, to free disk space for the next backup of {stored.sender}", flush=True)
    storage.remove(settings.storage, decision.thinned)
    for stored in decision.emptied:
        os.truncate(settings.storage / stored.name, 0)
    return [stored for stored in backups if stored not in (*decision.expired, *decision.thinned)]


def _verify(settings: Settings, state: Path, backup: Stored, others: Iterable[Stored], backup_history: History) -> Stored:
    try:
        with tempfile.TemporaryDirectory(dir=state) as temporary:
            directory = Path(temporary)
            manifest = package.unpack(settings.storage / backup.name, directory, state / package.HOME)
            taken, index = int(manifest["taken"]), int(manifest["index"])
            described = replace(backup, taken=taken, index=index)
            snapshot = directory / package.SNAPSHOT
            if snapshots.check(snapshot) != index:
                raise BackupError("The snapshot is not the one that the manifest describes")
            if backup.name not in backup_history.before_restore:
                _reject_outdated_snapshot(
                    described, [other for other in others if other.name not in backup_history.before_restore]
                )
            _try_restore(settings.binary, directory)
            keys = snapshots.read_values(snapshot, lambda path: path in (_ROOT_KEY_PATH, _RAFT_KEY_PATH))
            if backup.sender in settings.audit_days and "audit" in manifest:  # older releases do not send it
                now = audit.Now(min(time.time(), taken), backup_history.clock.seconds)
                audit.remember(settings.storage, backup.sender, manifest["audit"], settings.audit_days[backup.sender], now)
            raft_key = keys.get(_RAFT_KEY_PATH, b"")
            backup_history.note_raft_key(_digest(raft_key) if 0 < len(raft_key) < _TWO_RAFT_KEYS_MIN_BYTES else "")
            return replace(described, verified=True, seal=_digest(keys.get(_ROOT_KEY_PATH, b"")))
    except Exception as error:  # a compromised host can send anything, and that must not stop the other verifications
        problem = (
            str(error) if isinstance(error, BackupError | OSError) else f"It is damaged ({type(error).__name__}: {error})"
        )
        # This host may be busy or its disk full. Then the next run tries again, for an hour.
        retry = (
            isinstance(error, OSError | ServerError)
            and backup_history.clock.seconds - backup_history.arrived[backup.name] < _RETRY_PERIOD
        )
        return replace(backup, verified=None if retry else False, problem=problem)


def _try_restore(binary: Path, directory: Path) -> None:
    """Restore an unpacked backup to a temporary server, and check that its unseal bundle matches the snapshot.

    Args:
        binary: the server's binary.
        directory: the directory with the unpacked backup.

    Raises:
        BackupError: the server refuses the snapshot, or it has another threshold than the bundle.
    """
    snapshot = directory / package.SNAPSHOT
    with temporary_server(binary, snapshot.stat().st_size) as server:
        threshold, shares = server.restore(snapshot)
    bundle = json.loads((directory / package.BUNDLE).read_text())
    if (threshold, shares) != (bundle["threshold"], len(bundle["shares"])):
        raise BackupError(
            f"The unseal bundle in this backup has other keys than the snapshot: {bundle['threshold']} of "
            f"{len(bundle['shares'])} shares, not {threshold} of {shares}"
        )


def _digest(record: bytes) -> str:
    return hashlib.sha256(record).hexdigest()[:16]


def _reject_outdated_snapshot(backup: Stored, others: Iterable[Stored]) -> None:
    """Reject a snapshot whose Raft index is lower than that of an earlier backup from the same host."""
    newest = max((other.index for other in others if other.sender == backup.sender and other.verified), default=0)
    if backup.index < newest:
        raise BackupError(f"The snapshot is old: it ends at entry {backup.index}, an earlier backup at {newest}")


def _last_restore_time(state: Path) -> float:
    try:
        return float((state / RESTORED).read_text())
    except (OSError, ValueError):
        return 0.0
