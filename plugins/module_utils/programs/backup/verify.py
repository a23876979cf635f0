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
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

from ...common import commands
from ...common.backup_errors import BackupError, ServerError
from ...common.clocks import DAY
from ...common.files import DamagedError
from ...node_api.settings import Settings
from ...snapshots import snapshots
from ...snapshots.temporary import temporary_server
from . import audit, history, host_keys, package, retention, storage
from .history import History
from .storage import Stored

RESTORED = "restored"  # file in the state directory: time of the last restore of the cluster, which began a new Raft log
MISSED_RESTORE = "restore-missed"  # the same, if a later deployment has copied that time from another host
_VERSION_TIMEOUT = 300.0  # seconds; long, because the unit runs with idle I/O priority
_RETRY_PERIOD = 3600.0  # seconds
_UNKNOWN_TIME_LIMIT = 60.0  # seconds per run for backups whose result is unknown, so that they do not delay new ones
_ROOT_KEY_PATH = "core/hsm/barrier-unseal-keys"  # the cluster's root key, encrypted with the unseal key
_RAFT_KEY_PATH = "core/raft/tls"  # the encrypted Raft TLS key, which the active node rotates daily: see node/raft_key.py
# A Raft TLS entry of this size contains two keys (one takes 1700 bytes). Such an entry is ignored, because it does not
# change while a member is down.
_TWO_RAFT_KEYS_MIN_BYTES = 2400


def run(settings: Settings, state: Path) -> list[Stored]:
    """Verify all backups that were not verified yet, and remove those that are not kept any more.

    Nothing is removed while the history or the time of the last restore cannot be read. `unreadable_state` reports that.

    Args:
        settings: the settings of this host.
        state: the program's state directory.

    Returns:
        The backups on this host afterwards.

    Raises:
        OSError: the directory for backups cannot be listed or written.
    """
    backups = storage.stored(settings.storage)
    try:
        backup_history, has_history = _updated_history(settings, state, backups), True
    except (OSError, DamagedError):
        # This history is not saved. Any backup may be from before a restore, so none is rejected as old.
        received = {stored.name: stored.received for stored in backups}
        backup_history, has_history = History.begin(received, time.time(), time.monotonic(), float("inf")), False
    backups.sort(key=lambda stored: backup_history.arrived[stored.name])
    _Verifier(settings, state, backups, backup_history, has_history).run()
    return _prune(settings, backup_history, backups) if has_history else backups


def unreadable_state(settings: Settings, state: Path) -> list[str]:
    """Return an error message for each file that pruning or the check of the audit files needs, and cannot read."""
    reads: list[Callable[[], object]] = [partial(os.listdir, settings.storage), partial(history.load, settings.storage)]
    reads += [partial(_restore_time, state / name) for name in (RESTORED, MISSED_RESTORE)]
    reads += [partial(audit.load, settings.storage, sender) for sender in settings.audit_days]
    errors = []
    for read in reads:
        try:
            read()
        except (OSError, DamagedError) as error:
            errors.append(str(error))
    return errors


def _updated_history(settings: Settings, state: Path, backups: list[Stored]) -> History:
    """Return the history with the latest backups and restore. After a missed restore, reset the failures in `backups`."""
    received, now, uptime = {stored.name: stored.received for stored in backups}, time.time(), time.monotonic()
    restored, missed = _restore_time(state / RESTORED), _restore_time(state / MISSED_RESTORE)
    backup_history = history.load(settings.storage) or History.begin(received, now, uptime, restored)
    backup_history.note_unrecorded({stored.name: stored.received for stored in backups if not stored.is_new}, now, uptime)
    if missed > max(restored, backup_history.restored):
        backup_history.note_missed_restore(received, now, missed)
        for position, stored in enumerate(backups):  # they may have been rejected as old
            if stored.verified is False and stored.size and stored.name not in backup_history.before_restore:
                backups[position] = replace(stored, verified=None, problem="")
    # A lost file is not a new restore, which would end the protection of the last backup from before the real one.
    is_lost = restored <= missed or restored < backup_history.restored <= now
    backup_history.advance(received, now, uptime, backup_history.restored if is_lost else restored)
    backup_history.own_restore = restored if restored < backup_history.restored else 0.0
    return backup_history


def _prune(settings: Settings, backup_history: History, backups: Sequence[Stored]) -> list[Stored]:
    """Apply the retention, save the history, and return the remaining backups."""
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


@dataclass
class _Verifier:
    """Verifies the `backups` that have no result, in the order of their arrival, and updates that list."""

    settings: Settings
    state: Path
    backups: list[Stored]
    history: History
    has_history: bool  # False if `history` is a substitute for one that cannot be read

    def run(self) -> None:
        deadline = time.monotonic() + _UNKNOWN_TIME_LIMIT
        for position, backup in enumerate(self.backups):
            if backup.verified is not None or not storage.is_readable(self.settings.storage, backup):
                continue
            result, save = backup, True
            if backup.is_new or time.monotonic() < deadline:
                try:
                    result = self._verify(backup, self.backups[:position], self.backups[position + 1 :])
                except Exception as error:  # a compromised host can send anything, and that must not stop the others
                    result, save = self._failed(backup, error)
            self.backups[position] = result
            if save:
                storage.record(self.settings.storage, result)

    def _verify(self, backup: Stored, earlier: Sequence[Stored], later: Sequence[Stored]) -> Stored:
        with tempfile.TemporaryDirectory(dir=self.state) as temporary:
            directory = Path(temporary)
            manifest = package.unpack(self.settings.storage / backup.name, directory, self.state / package.HOME)
            described = replace(backup, taken=int(manifest["taken"]), index=int(manifest["index"]), problem="")
            snapshot, before_restore = directory / package.SNAPSHOT, self.history.before_restore
            if snapshots.check(snapshot) != described.index:
                raise BackupError("The snapshot is not the one that the manifest describes")
            if backup.name not in before_restore:
                _reject_outdated_snapshot(described, [other for other in earlier if other.name not in before_restore])
            _try_restore(self.settings.binary, directory)
            keys = snapshots.read_values(snapshot, lambda path: path in (_ROOT_KEY_PATH, _RAFT_KEY_PATH))
        # An older backup has outdated digests and an outdated Raft key.
        if (
            self.has_history
            and backup.is_new
            and not any(other.verified for other in later if other.sender == backup.sender)
        ):
            if backup.sender in self.settings.audit_days and "audit" in manifest:  # older releases do not send it
                self._remember_digests(described, manifest["audit"])
            raft_key = keys.get(_RAFT_KEY_PATH, b"")
            self.history.note_raft_key(_digest(raft_key) if 0 < len(raft_key) < _TWO_RAFT_KEYS_MIN_BYTES else "")
        return replace(described, verified=True, seal=_digest(keys.get(_ROOT_KEY_PATH, b"")))

    def _remember_digests(self, backup: Stored, digests: Mapping[str, str]) -> None:
        now = audit.Now(min(time.time(), backup.taken), self.history.clock.seconds)
        days, key = self.settings.audit_days[backup.sender], audit.sender_key(self.settings.directory, backup.sender)
        with suppress(OSError, DamagedError):  # the backup is good. `unreadable_state` reports the file with the digests
            audit.remember(self.settings.storage, backup.sender, digests, days, now, key=key)

    def _failed(self, backup: Stored, error: Exception) -> tuple[Stored, bool]:
        """Return the result of a verification that has raised an error, and whether to save it."""
        if problem := self._host_problem(backup):
            return replace(backup, problem=problem), True
        problem = (
            str(error) if isinstance(error, BackupError | OSError) else f"It is damaged ({type(error).__name__}: {error})"
        )
        age = self.history.clock.seconds - self.history.arrived[backup.name]
        # It may have passed before, for example with an earlier PGP key of this host. Then operators can still restore it.
        if backup.is_unknown or age >= DAY:
            return replace(backup, problem=problem), True
        # This host may be busy or its disk full. The sender can cause such errors too, so they are retried only for an hour.
        retry = isinstance(error, OSError | ServerError) and age < _RETRY_PERIOD
        return replace(backup, verified=None if retry else False, problem=problem), not retry

    def _host_problem(self, backup: Stored) -> str:
        """Return why this host could not verify even a good backup; empty if it could.

        The exit codes of gpg and the server do not distinguish a fault of this host from a damaged backup.
        """
        try:
            with (self.settings.storage / backup.name).open("rb") as file:
                while file.read(1 << 20):
                    pass
            if code := commands.run([self.settings.binary, "version"], _VERSION_TIMEOUT).returncode:
                return f"{self.settings.binary} does not run (exit code {code})"
        except OSError as error:
            return str(error)
        return host_keys.decryption_problem(self.state / package.HOME, self.settings.storage / backup.name)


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


def _restore_time(path: Path) -> float:
    """Return the time in a file; 0 only if the file is missing."""
    try:
        return float(path.read_text())
    except FileNotFoundError:
        return 0.0
    except ValueError:
        raise DamagedError(f"{path} is damaged") from None
