"""Take a backup when it is this host's turn, and send it to the other hosts."""

from __future__ import annotations

import hashlib
import re
import subprocess
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from ...common import commands, json_files
from ...common.backup_errors import BackupError
from ...node_api import cluster
from ...node_api.settings import SSH_KEY, Receiver, Settings
from . import audit, package, recipients
from .storage import Stored

USER = "secrets-backup"  # the account that receives backups on each host
_LATE_INTERVALS = 1.25  # after so many intervals without a backup, another host takes one
_STAGGER_INTERVALS = 0.25  # extra delay for each later host in the rotation, so that they do not all take the overdue backup
_TIMER_JITTER = 60  # seconds by which the timers of two hosts can differ
_CONNECT_TIMEOUT = 10  # seconds
_SSH_FAILED = 255  # ssh's own exit status. Any other one is from the receiver's shell or program
# What ssh prints if sshd refuses the account, or if PAM refuses it after the key was accepted. With `kex_exchange`, sshd has
# closed the connection before it knew the account.
_REFUSAL_RE = re.compile(r"^(?!.*kex_exchange).*(Permission denied \(|Connection closed by)")
_PROGRESS_RE = re.compile(r"^(Authenticated to |Transferred: |Bytes per second: ).*", re.MULTILINE)  # of LogLevel=VERBOSE
_MAX_REASON = 400  # characters; a login banner can be long, and comes before the error
_MIN_BYTES_PER_SECOND = 100_000  # determines the timeout of a transfer


@dataclass(frozen=True)
class Sent:
    """The last attempt to send a backup to a host.

    Attributes:
        time: the last success, by this host's clock, in seconds since the epoch; 0 without one.
        problem: why the last attempt failed; empty after a success.
        reason: the same, without the receiver's name as a prefix.
    """

    time: float = 0.0
    problem: str = ""
    reason: str = ""

    def failed(self, error: Exception) -> Sent:
        """Return a copy of this record with the error of a failed attempt."""
        return replace(self, problem=str(error), reason=_reason(error))


class _ReceiverError(BackupError):
    """SSH to a receiver has failed. If `refused` is true, the receiver is up, and has refused the login or the request."""

    def __init__(self, receiver: str, reason: str, *, refused: bool) -> None:
        super().__init__(f"{receiver}: {reason}")
        self.reason, self.refused = reason, refused


def _reason(error: Exception) -> str:
    return error.reason if isinstance(error, _ReceiverError) else str(error)


def read_sent(state: Path) -> dict[str, Sent]:
    """Return the last attempts by receiver."""
    try:
        sent = {name: Sent(**attempt) for name, attempt in json_files.read(state / "sent.json").items()}
    except TypeError:  # the file has unknown fields
        return {}
    now = time.time()  # times in the future are discarded below, because they came from a wrong clock
    return {name: replace(attempt, time=attempt.time if attempt.time <= now else 0.0) for name, attempt in sent.items()}


def read_unreached(state: Path) -> dict[str, str]:
    """Return receiver → error for the SSH logins that failed in the last call of `reach`."""
    return json_files.read(state / "unreached.json")


def reach(settings: Settings, state: Path, *, ignore_down: bool = False) -> dict[str, str]:
    """Log in at each receiver. Return and store the error for each login that fails.

    With `ignore_down`, a receiver is added to the stored ones only if it refuses the login. Otherwise the status would
    report a host that was down until the next test, although the host is back.
    """
    unreached, before = {}, read_unreached(state)
    for receiver in settings.receivers:
        try:
            _ssh_request(settings, receiver, "ping")
        except BackupError as error:
            if not ignore_down or receiver.name in before or (isinstance(error, _ReceiverError) and error.refused):
                unreached[receiver.name] = _reason(error).rstrip(".")
    if unreached != before:
        json_files.write(state / "unreached.json", unreached)
    return unreached


def due(settings: Settings, sent: Mapping[str, Sent], received: Iterable[Stored], now: float) -> list[Receiver]:
    """Return the hosts that this host must send a backup to now. Pure function.

    The hosts take turns, one per interval. If a backup is overdue, the next hosts in the rotation send one. A host that has
    received nothing for two intervals (its own turn, and one missed turn) is sent a backup at once.

    Args:
        settings: the settings of this host.
        sent: what was sent, by receiver.
        received: the backups on this host. Their senders have sent them to all other hosts too.
        now: in seconds since the epoch.
    """
    if not settings.turns:
        return []
    interval, turn = settings.interval, int(now // settings.interval) % settings.turns
    arrived = [(backup.sender, backup.received) for backup in received if backup.received <= now]
    last_sent = {receiver.name: sent.get(receiver.name, Sent()).time for receiver in settings.receivers}
    if turn == settings.turn:
        return [receiver for receiver in settings.receivers if last_sent[receiver.name] < now // interval * interval]
    missed = (_LATE_INTERVALS + _STAGGER_INTERVALS * ((settings.turn - turn) % settings.turns)) * interval
    if now - max([0, *(when for _, when in arrived), *last_sent.values()]) >= missed:
        return [receiver for receiver in settings.receivers if last_sent[receiver.name] < now - interval]

    def waited(name: str) -> float:
        return now - max([last_sent[name], *(when for sender, when in arrived if sender != name)])

    return [receiver for receiver in settings.receivers if waited(receiver.name) > 2 * interval + _TIMER_JITTER]


def all_receivers_failed(settings: Settings, sent: Mapping[str, Sent]) -> bool:
    """Return whether the last attempt has failed for every receiver. One receiver that is down is not this host's fault."""
    return all(sent.get(receiver.name, Sent()).problem for receiver in settings.receivers)


def run(settings: Settings, state: Path, receivers: Iterable[Receiver]) -> dict[str, Sent]:
    """Take one backup, and send it to some hosts.

    Returns:
        The last attempt for each receiver, including those not in `receivers`.
    """
    names = [receiver.name for receiver in settings.receivers]
    sent = defaultdict(Sent, {name: attempt for name, attempt in read_sent(state).items() if name in names})
    ready = []
    for receiver in receivers:  # take a backup only if a receiver can store it
        try:
            _ssh_request(settings, receiver, "check")
            ready.append(receiver)
        except BackupError as error:
            sent[receiver.name] = sent[receiver.name].failed(error)
    if ready:
        with tempfile.TemporaryDirectory(dir=state) as directory:
            archive, problem, keys = Path(directory) / "backup.tar", "", []
            try:
                keys = _operator_keys(settings)
                _take(settings, archive, state)
            except (BackupError, OSError) as error:
                problem = str(error)
            for receiver in ready:
                try:
                    if problem:
                        raise BackupError(problem)
                    _send(settings, receiver, archive, state, keys)
                    sent[receiver.name] = Sent(time.time())
                except (BackupError, OSError) as error:
                    sent[receiver.name] = sent[receiver.name].failed(error)
    json_files.write(state / "sent.json", {name: asdict(attempt) for name, attempt in sent.items()})
    return sent


def _operator_keys(settings: Settings) -> list[str]:
    """Return the operators' usable PGP keys. Fail if there is none, as only the receiver could then decrypt a backup."""
    states = recipients.states(settings)
    usable = [key for key, state in zip(settings.operators, states, strict=True) if not state.problem]
    if not usable:
        reasons = ", ".join(f"the key of {status.operator} {status.problem}" for status in states)
        raise BackupError(f"No operator's PGP key can be used: {reasons}")
    return usable


def _take(settings: Settings, target: Path, state: Path) -> None:
    snapshot = target.with_name(package.SNAPSHOT)
    taken = cluster.take(settings, snapshot)
    files = audit.digests(settings.audit_logs, state) if settings.audit_logs else {}
    manifest = {**taken, "sender": settings.host, "audit": files}
    package.pack(snapshot, settings.bundles, manifest, target)
    snapshot.unlink()


def _send(settings: Settings, receiver: Receiver, archive: Path, state: Path, keys: list[str]) -> None:
    """Encrypt a backup for one receiver and the operators, and send it."""
    encrypted = archive.with_suffix(".gpg")
    package.encrypt(archive, encrypted, [*keys, receiver.pgp_key], state / package.HOME)
    with encrypted.open("rb") as file:
        digest = hashlib.file_digest(file, "sha256").hexdigest()
    size = encrypted.stat().st_size
    with encrypted.open("rb") as file:
        _ssh_request(
            settings,
            receiver,
            f"store {size} {digest}",
            file.fileno(),
            seconds=_CONNECT_TIMEOUT + size / _MIN_BYTES_PER_SECOND,
        )


def _ssh_request(
    settings: Settings,
    receiver: Receiver,
    request: str,
    stream: int = subprocess.DEVNULL,
    seconds: float = 3 * _CONNECT_TIMEOUT,
) -> None:
    options = {
        "AddressFamily": cluster.ssh_family(settings, receiver.address),
        "BatchMode": "yes",
        "ConnectTimeout": _CONNECT_TIMEOUT,
        "IdentitiesOnly": "yes",
        "LogLevel": "VERBOSE",  # otherwise Debian 13's ssh does not print `kex_exchange`
        "ServerAliveInterval": _CONNECT_TIMEOUT,
        "StrictHostKeyChecking": "yes",
        "UserKnownHostsFile": settings.directory / "known_hosts",
    }
    command = ["ssh", "-F", "none", "-i", str(settings.directory / SSH_KEY), "-p", str(receiver.port)]
    command += [f"-o{name}={value}" for name, value in options.items()]
    try:
        result = commands.run([*command, f"{USER}@{receiver.address}", request], seconds, stdin=stream)
    except TimeoutError:
        raise BackupError(f"{receiver.name} did not answer within {seconds:.0f} s") from None
    except OSError as error:
        raise _ReceiverError(receiver.name, f"ssh cannot be started: {error.strerror}", refused=False) from None
    if result.returncode:
        errors = _PROGRESS_RE.sub("", result.stderr)
        printed = " ".join(f"{errors} {result.stdout}".split())  # the shell nologin prints to standard output
        refused = result.returncode != _SSH_FAILED or bool(_REFUSAL_RE.search(printed))
        reason = printed if len(printed) <= _MAX_REASON else f"... {printed[-_MAX_REASON:]}"
        raise _ReceiverError(receiver.name, reason or f"ssh ended with {result.returncode}", refused=refused)
