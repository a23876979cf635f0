"""Take a backup when it is this host's turn, and send it to the other hosts."""

from __future__ import annotations

import hashlib
import subprocess
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from ...backup_base import cluster
from ...backup_base.errors import BackupError
from ...backup_base.settings import SSH_KEY, Receiver, Settings
from ...common import commands, json_files
from . import audit, package, recipients
from .storage import Stored

_LATE = 1.25  # intervals without any backup after which another host takes it
_NEXT = 0.25  # intervals that the hosts after that one wait in addition
_JITTER = 60  # seconds by which the timers of two hosts can differ
_CONNECT = 10  # seconds
_SLOWEST = 100_000  # bytes a second


@dataclass(frozen=True)
class Sent:
    """The last attempt to send a backup to a host.

    Attributes:
        time: of the last success, by this host's clock, in seconds since the epoch; 0 without one.
        problem: why the last attempt failed; empty after a success.
        reason: the same, without the receiver's name as a prefix.
    """

    time: float = 0.0
    problem: str = ""
    reason: str = ""

    def failed(self, error: Exception) -> Sent:
        """Return this record after a failed attempt."""
        return replace(self, problem=str(error), reason=_reason(error))


class _ReceiverError(BackupError):
    """SSH to a receiver has failed, or the receiver has refused the request."""

    def __init__(self, receiver: str, reason: str) -> None:
        super().__init__(f"{receiver}: {reason}")
        self.reason = reason


def _reason(error: Exception) -> str:
    return error.reason if isinstance(error, _ReceiverError) else str(error)


def read_sent(state: Path) -> dict[str, Sent]:
    """Return the last attempts by receiver."""
    try:
        sent = {name: Sent(**each) for name, each in json_files.read(state / "sent.json").items()}
    except TypeError:  # of another release
        return {}
    now = time.time()  # the clock may have been wrong
    return {name: replace(each, time=each.time if each.time <= now else 0.0) for name, each in sent.items()}


def read_unreached(state: Path) -> dict[str, str]:
    """Return the result of the last `reach`."""
    return json_files.read(state / "unreached.json")


def reach(settings: Settings, state: Path) -> dict[str, str]:
    """Log in at each receiver. Return and store the error for each login that fails."""
    unreached = {}
    for receiver in settings.receivers:
        try:
            _ask(settings, receiver, "ping")
        except BackupError as error:
            unreached[receiver.name] = _reason(error).rstrip(".")
    if unreached != read_unreached(state):
        json_files.write(state / "unreached.json", unreached)
    return unreached


def due(settings: Settings, sent: Mapping[str, Sent], received: Iterable[Stored], now: float) -> list[Receiver]:
    """Return the hosts that this host must send a backup to now. Pure function.

    In each interval it is the turn of another host. If no backup arrived for longer, the hosts after it send one. A member
    gets none in its own turn, so it cannot wait that long: it gets one as soon as the next turn is missed.

    Args:
        settings: of this host.
        sent: what was sent, by receiver.
        received: the backups on this host. Their senders have sent them to all other hosts too.
        now: in seconds since the epoch.
    """
    if not settings.turns:
        return []
    interval, turn = settings.interval, int(now // settings.interval) % settings.turns
    arrived = [(each.sender, each.received) for each in received if each.received <= now]
    own = {receiver.name: sent.get(receiver.name, Sent()).time for receiver in settings.receivers}
    if turn == settings.turn:
        return [receiver for receiver in settings.receivers if own[receiver.name] < now // interval * interval]
    missed = (_LATE + _NEXT * ((settings.turn - turn) % settings.turns)) * interval
    if now - max([0, *(when for _, when in arrived), *own.values()]) >= missed:
        return [receiver for receiver in settings.receivers if own[receiver.name] < now - interval]

    def waited(name: str) -> float:
        return now - max([own[name], *(when for sender, when in arrived if sender != name)])

    return [receiver for receiver in settings.receivers if waited(receiver.name) > 2 * interval + _JITTER]


def reaches_nobody(settings: Settings, sent: Mapping[str, Sent]) -> bool:
    """Return whether the last attempt has failed for every receiver. One receiver that is down is not this host's fault."""
    return all(sent.get(receiver.name, Sent()).problem for receiver in settings.receivers)


def run(settings: Settings, state: Path, receivers: Iterable[Receiver]) -> dict[str, Sent]:
    """Take one backup, and send it to some hosts.

    Returns:
        The last attempts by receiver, also of others.
    """
    names = [receiver.name for receiver in settings.receivers]
    sent = defaultdict(Sent, {name: each for name, each in read_sent(state).items() if name in names})
    ready = []
    for receiver in receivers:  # a backup is only taken for those that can store it
        try:
            _ask(settings, receiver, "check")
            ready.append(receiver)
        except BackupError as error:
            sent[receiver.name] = sent[receiver.name].failed(error)
    if ready:
        with tempfile.TemporaryDirectory(dir=state) as place:
            opened, problem, keys = Path(place) / "backup.tar", "", []
            try:
                keys = _operator_keys(settings)
                _take(settings, opened, state)
            except (BackupError, OSError) as error:
                problem = str(error)
            for receiver in ready:
                try:
                    if problem:
                        raise BackupError(problem)
                    _send(settings, receiver, opened, state, keys)
                    sent[receiver.name] = Sent(time.time())
                except (BackupError, OSError) as error:
                    sent[receiver.name] = sent[receiver.name].failed(error)
    json_files.write(state / "sent.json", {name: asdict(each) for name, each in sent.items()})
    return sent


def _operator_keys(settings: Settings) -> list[str]:
    """Return the operators' keys that can encrypt. Without one, nobody could open a backup after the loss of its host."""
    states = recipients.states(settings)
    usable = [key for key, state in zip(settings.operators, states, strict=True) if not state.problem]
    if not usable:
        reasons = ", ".join(f"the key of {each.operator} {each.problem}" for each in states)
        raise BackupError(f"No operator's PGP key can be used: {reasons}")
    return usable


def _take(settings: Settings, target: Path, state: Path) -> None:
    snapshot = target.with_name(package.SNAPSHOT)
    taken = cluster.take(settings, snapshot)
    files = audit.digests(settings.audit_logs, state) if settings.audit_logs else {}
    manifest = {**taken, "sender": settings.host, "audit": files}
    package.pack(snapshot, settings.bundles, manifest, target)
    snapshot.unlink()


def _send(settings: Settings, receiver: Receiver, opened: Path, state: Path, keys: list[str]) -> None:
    """Encrypt a backup for one receiver and the operators, and send it."""
    encrypted = opened.with_suffix(".gpg")
    package.encrypt(opened, encrypted, [*keys, receiver.pgp_key], state / package.HOME)
    with encrypted.open("rb") as file:
        digest = hashlib.file_digest(file, "sha256").hexdigest()
    size = encrypted.stat().st_size
    with encrypted.open("rb") as file:
        _ask(settings, receiver, f"store {size} {digest}", file.fileno(), seconds=_CONNECT + size / _SLOWEST)


def _ask(
    settings: Settings, receiver: Receiver, request: str, stream: int = subprocess.DEVNULL, seconds: float = 3 * _CONNECT
) -> None:
    options = {
        "AddressFamily": cluster.ssh_family(settings, receiver.address),
        "BatchMode": "yes",
        "ConnectTimeout": _CONNECT,
        "IdentitiesOnly": "yes",
        "ServerAliveInterval": _CONNECT,
        "StrictHostKeyChecking": "yes",
        "UserKnownHostsFile": settings.directory / "known_hosts",
    }
    command = ["ssh", "-F", "none", "-i", str(settings.directory / SSH_KEY), "-p", str(receiver.port)]
    command += [f"-o{name}={value}" for name, value in options.items()]
    try:
        done = commands.run([*command, f"secrets-backup@{receiver.address}", request], seconds, stdin=stream)
    except TimeoutError:
        raise BackupError(f"{receiver.name} did not answer within {seconds:.0f} s") from None
    if done.returncode:
        raise _ReceiverError(receiver.name, " ".join(done.stderr.split()) or f"ssh ended with {done.returncode}")
