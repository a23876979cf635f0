"""Verify received backups, unattended and without the operators' key shares.

A verified backup is complete and newer than the ones before it. A server of the cluster's release accepts it, and its
threshold is that of the unseal bundle in it. Only a restore with a threshold of operators proves that their shares open it.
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
from ...backup_base.trial import trial_server
from . import audit, history, package, retention, storage
from .history import History
from .storage import Stored

RESTORED = "restored"  # file in the state directory: time of the last restore of the cluster, which began a new Raft log
_TRY_AGAIN = 3600.0  # seconds
_SEAL = "core/hsm/barrier-unseal-keys"  # the cluster's root key, encrypted with the key that the shares make
_RAFT_KEY = "core/raft/tls"  # encrypted. The active node replaces it each day: node/raft_key.py
_TWO_KEYS = 2400  # bytes; one has 1700. The record has two, and does not change, while a member is away


def run(settings: Settings, state: Path) -> list[Stored]:
    """Verify all backups that were not verified yet, and remove those that are not kept any more.

    Args:
        settings: of this host.
        state: the program's state directory.

    Returns:
        The backups on this host afterwards.
    """
    backups = storage.stored(settings.storage)
    found = {each.name: each.received for each in backups}, time.time(), time.monotonic(), _restored(state)
    known = history.read(settings.storage) or History.begin(*found)
    known.advance(*found)
    backups.sort(key=lambda each: known.arrived[each.name])
    for position, backup in enumerate(backups):
        if backup.verified is None:
            backups[position] = _verified(settings, state, backup, backups, known)
            if backups[position].verified is not None:
                storage.record(settings.storage, backups[position])
    decision = retention.decide(settings, known, backups, storage.spare(settings.storage))
    storage.remove(settings.storage, decision.expired)
    history.write(settings.storage, known)  # before pruning, so that its rate limit applies even if this fails
    for each in decision.thinned:
        print(f"{each.name}: deleted early, to free disk space for the next backup of {each.sender}", flush=True)
    storage.remove(settings.storage, decision.thinned)
    for each in decision.emptied:
        os.truncate(settings.storage / each.name, 0)
    return [each for each in backups if each not in (*decision.expired, *decision.thinned)]


def _verified(settings: Settings, state: Path, backup: Stored, others: Iterable[Stored], known: History) -> Stored:
    try:
        with tempfile.TemporaryDirectory(dir=state) as place:
            directory = Path(place)
            manifest = package.unpack(settings.storage / backup.name, directory, state / package.HOME)
            taken, index = int(manifest["taken"]), int(manifest["index"])
            found = replace(backup, taken=taken, index=index)
            snapshot = directory / package.SNAPSHOT
            if snapshots.check(snapshot) != index:
                raise BackupError("The snapshot is not the one that the manifest describes")
            if backup.name not in known.before_restore:
                _refuse_old(found, [each for each in others if each.name not in known.before_restore])
            _try_restore(settings.binary, directory)
            keys = snapshots.read_values(snapshot, lambda path: path in (_SEAL, _RAFT_KEY))
            if backup.sender in settings.audit_days and "audit" in manifest:  # older releases do not send it
                now = audit.Now(min(time.time(), taken), known.clock.seconds)
                audit.remember(settings.storage, backup.sender, manifest["audit"], settings.audit_days[backup.sender], now)
            raft_key = keys.get(_RAFT_KEY, b"")
            known.note_raft_key(_digest(raft_key) if 0 < len(raft_key) < _TWO_KEYS else "")
            return replace(found, verified=True, seal=_digest(keys.get(_SEAL, b"")))
    except Exception as error:  # a stolen host can send anything, and the backups of the others must be verified
        problem = (
            str(error) if isinstance(error, BackupError | OSError) else f"It is damaged ({type(error).__name__}: {error})"
        )
        # This host may be busy or its disk full. Then the next run tries again, for an hour.
        again = isinstance(error, OSError | ServerError) and known.clock.seconds - known.arrived[backup.name] < _TRY_AGAIN
        return replace(backup, verified=None if again else False, problem=problem)


def _try_restore(binary: Path, directory: Path) -> None:
    """Restore an unpacked backup to a temporary server, and check that its unseal bundle fits.

    Args:
        binary: the server's binary.
        directory: with the unpacked backup.

    Raises:
        BackupError: the server refuses the snapshot, or it has another threshold than the bundle.
    """
    snapshot = directory / package.SNAPSHOT
    with trial_server(binary, snapshot.stat().st_size) as server:
        threshold, shares = server.restore(snapshot)
    bundle = json.loads((directory / package.BUNDLE).read_text())
    if (threshold, shares) != (bundle["threshold"], len(bundle["shares"])):
        raise BackupError(
            f"The unseal bundle in this backup has other keys than the snapshot: {bundle['threshold']} of "
            f"{len(bundle['shares'])} shares, not {threshold} of {shares}"
        )


def _digest(record: bytes) -> str:
    return hashlib.sha256(record).hexdigest()[:16]


def _refuse_old(backup: Stored, others: Iterable[Stored]) -> None:
    """Refuse a snapshot that ends before one that the same host sent earlier."""
    newest = max((each.index for each in others if each.sender == backup.sender and each.verified), default=0)
    if backup.index < newest:
        raise BackupError(f"The snapshot is old: it ends at entry {backup.index}, an earlier backup at {newest}")


def _restored(state: Path) -> float:
    try:
        return float((state / RESTORED).read_text())
    except (OSError, ValueError):
        return 0.0
