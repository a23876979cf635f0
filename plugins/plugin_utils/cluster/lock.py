"""The lock that a run holds while it changes the service, so that two operators do not change it at the same time.

The lock is a lease in `operations/data/lock/run`, because a killed run cannot release it. Each write names the version that
it replaces (check-and-set), so only one of two simultaneous runs gets it. The clock of the active node decides when it
expires. A run renews it between its steps, and stops if another run has taken it. adapters/lock_renewal.py renews it
during a long step.

A released lock is an empty document. Content that cannot be parsed may be a lock that another version of this collection
wrote. Its expiry time is unknown, so it counts as held until an operator takes it over.

Source of the calls: https://openbao.org/api-docs/secret/kv/kv-v2/
"""

import hashlib
import time
from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass
from typing import Any, Literal

from ...module_utils.common import operations
from ...module_utils.errors import LockedError, RefusedError
from ..api.server import Server
from .lock_owner import Process, current

PATH = operations.LOCK.data()
_ATTEMPTS = 5

State = Literal["free", "own", "lost", "held", "unreadable", "expired", "ended", "abandoned"]


@dataclass(frozen=True)
class Run:
    """A run of a playbook. The field names are the keys in the lock's JSON.

    Attributes:
        operator: name of the operator.
        playbook: path of the playbook.
        process: the process of ansible-playbook.
    """

    operator: str
    playbook: str
    process: Process


@dataclass(frozen=True)
class Lease:
    """The content of the lock. The field names are the keys in its JSON.

    Attributes:
        run: the run that holds it.
        since: when that run took it, in seconds since the epoch by the cluster's clock.
        until: when it expires, by the same clock.
    """

    run: Run
    since: int
    until: int

    @property
    def label(self) -> str:
        """The id that an operator passes in `-e take_over=` to break this lock. A later lock has a different id."""
        return hashlib.sha256(f"{self.run.process.identity} {self.since}".encode()).hexdigest()[:8]

    @classmethod
    def parse(cls, content: Mapping[str, Any]) -> Lease | None:
        """Parse the content of the lock's KV entry. Return None if it is not a lease."""
        try:
            run, process = content["run"], content["run"]["process"]
            return cls(
                Run(
                    str(run["operator"]),
                    str(run["playbook"]),
                    Process(
                        host=str(process["host"]),
                        user=str(process["user"]),
                        boot=str(process["boot"]),
                        pid=int(process["pid"]),
                        started=int(process["started"]),
                    ),
                ),
                int(content["since"]),
                int(content["until"]),
            )
        except KeyError, TypeError, ValueError:
            return None


@dataclass(frozen=True)
class StoredLock:
    """The lock in the cluster.

    Attributes:
        lease: its content. None: it is free or unreadable.
        version: version of its key. 0: the key does not exist.
        unreadable: whether it has content that is not a lease.
    """

    lease: Lease | None
    version: int
    unreadable: bool = False

    @property
    def label(self) -> str:
        """The id that an operator passes in `-e take_over=` to break an unreadable lock. It changes with every write."""
        return f"version-{self.version}"


@dataclass(frozen=True)
class LockResult:
    """The result of `take` and `release`.

    Attributes:
        version: version of the key that this run wrote. 0: it does not hold the lock.
        until: when the lock expires, in seconds since the epoch.
        before: the lease before.
        after: the lease afterwards.
        messages: messages for the operator.
    """

    version: int = 0
    until: int = 0
    before: Lease | None = None
    after: Lease | None = None
    messages: tuple[str, ...] = ()


def decide(stored: StoredLock, run: Run, now: int, *, kept: int, take_over: str, ended: Callable[[Process], bool]) -> State:
    """Return the state of the lock for a run.

    Args:
        stored: the lock in the cluster.
        run: the run that wants the lock.
        now: current time by the cluster's clock, in seconds since the epoch.
        kept: the version that this run wrote last. 0: it has not held the lock yet.
        take_over: label of the lock that the operator wants to take over. Empty: none.
        ended: returns whether a process has ended. False for a process on another controller.

    Returns:
        `free`; `own`: this run holds it; `lost`: another run has written it since; `held` by another run; `unreadable`.
        Three states in which the lock of another run can be taken: it has `expired`, its process has `ended`, or it is
        `abandoned`, as the operator says.
    """
    lease = stored.lease
    if lease and lease.run.process.identity == run.process.identity:
        return "own"
    if kept and stored.version != kept:
        return "lost"
    if lease is None:
        return _state_without_lease(stored, take_over)
    if lease.until <= now:
        return "expired"
    if ended(lease.run.process):
        return "ended"
    return "abandoned" if take_over == lease.label else "held"


def _state_without_lease(stored: StoredLock, take_over: str) -> State:
    if not stored.unreadable:
        return "free"
    return "abandoned" if take_over == stored.label else "unreadable"


def take(
    server: Server,
    run: Run,
    now: int,
    *,
    lease: int,
    kept: int = 0,
    take_over: str = "",
    ended: Callable[[Process], bool],
    check_mode: bool = False,
) -> LockResult:
    """Take the lock, or renew it.

    Args:
        server: the API, logged in as an operator.
        run: the run that wants the lock.
        now: current time by the cluster's clock, in seconds since the epoch.
        lease: seconds until the lock expires.
        kept: see `decide`.
        take_over: see `decide`.
        ended: see `decide`.
        check_mode: change nothing.

    Raises:
        LockedError: another run holds the lock, or has held it since, or the lock is unreadable.
    """
    for _ in range(_ATTEMPTS):
        stored = read(server)
        state = decide(stored, run, now, kept=kept, take_over=take_over, ended=ended)
        if state in ("held", "lost", "unreadable"):
            raise LockedError(refusal(state, stored, now))
        since = stored.lease.since if stored.lease and state == "own" else now
        new = Lease(run, since, now + lease)
        if check_mode:
            return LockResult(before=stored.lease, after=new)
        version = write_entry(server, PATH, asdict(new), stored.version)
        if version:
            messages = () if state in ("free", "own") else (taken_over(state, stored, now),)
            return LockResult(version, new.until, stored.lease, new, messages)
    raise LockedError("The lock changed several times while this run tried to take it. Nothing was changed. Run this again.")


def release(server: Server, run: Run, *, check_mode: bool = False) -> LockResult:
    """Release the lock if this run holds it. The lock of another run is not changed."""
    stored = read(server)
    own = stored.lease is not None and stored.lease.run.process.identity == run.process.identity
    if not own or check_mode:
        return LockResult(before=stored.lease, after=None if own else stored.lease)
    write_entry(server, PATH, {}, stored.version)  # a version conflict only means that this run has already lost the lock
    return LockResult(before=stored.lease)


def this_run(server: Server, people: Mapping[Any, Any]) -> Run:
    """Return the current run. `people` maps the subject of each operator to their name."""
    login = str((server.read("auth/token/lookup-self") or {}).get("display_name") or "somebody")
    process, playbook = current()
    return Run(str(people.get(login.removeprefix("jwt-")) or login), playbook, process)


def read(server: Server) -> StoredLock:
    """Return the lock in the cluster."""
    content, version = read_entry(server, PATH)
    lease = Lease.parse(content)
    return StoredLock(lease, version, unreadable=bool(content) and lease is None)


def read_entry(server: Server, path: str) -> tuple[Mapping[str, Any], int]:
    """Return the content of a KV entry, and its version for `write_entry`. A deleted entry is empty, but has a version."""
    version = int((server.read(path.replace("/data/", "/metadata/")) or {}).get("current_version") or 0)
    return (server.read(path) or {}).get("data") or {}, version


def write_entry(server: Server, path: str, content: Mapping[str, Any], replaces: int) -> int:
    """Write a KV entry with check-and-set. Return the new version, or 0 if the stored version is no longer `replaces`."""
    try:
        response = server.write(path, {"options": {"cas": replaces}, "data": content})
    except RefusedError as error:
        if error.outdated:
            return 0
        raise
    return int(response["data"]["version"])


def refusal(state: State, stored: StoredLock, now: int) -> str:
    """Return why this run does not get the lock, and what to do."""
    lease = stored.lease
    if stored.unreadable:
        stopped = "This run lost the lock, and stops before its next change." if state == "lost" else "Nothing was changed."
        return f"{describe(stored, now)} {stopped}"
    if lease is None:
        return (
            "This run lost the lock: another run has taken and released it since, and may have changed the service. This "
            "run stops before its next change. Run it again."
        )
    if state == "lost":
        return (
            f"This run lost the lock, because it did not renew it in time. {_holder(lease, now)}. This run stops before its "
            "next change. Run it again when the other run has ended."
        )
    return (
        f"Another run is changing the service: {_holder(lease, now)}. Nothing was changed. Wait until that run has ended. "
        f"The lock expires at {_time(lease.until)}, unless the run renews it. If you know that the run is dead, take its "
        f"lock with -e take_over={lease.label}."
    )


def describe(stored: StoredLock, now: int) -> str:
    """Return who holds the lock, or "" if nobody does."""
    lease = stored.lease
    if stored.unreadable:
        return (
            f"The lock {PATH} has content that this release cannot read, so it counts as held. A run of another release may "
            f"be changing the service: ask the other operators. If none is, take the lock with -e take_over={stored.label}."
        )
    if lease is None:
        return ""
    return f"{_holder(lease, now)}. The lock {'expires' if lease.until > now else 'expired'} at {_time(lease.until)}."


def taken_over(state: State, stored: StoredLock, now: int) -> str:
    """Return whose lock was taken over, and why."""
    lease = stored.lease
    if lease is None:
        return (
            "This run took over a lock that it cannot read, because you requested it with -e take_over. Another run may "
            "have left work unfinished: check with egi.secrets.operate.show_status."
        )
    why = {
        "expired": f"it expired at {_time(lease.until)}",
        "ended": f"process {lease.run.process.pid} on this controller has ended",
        "abandoned": "you requested it with -e take_over",
    }[state]
    return (
        f"This run took over the lock of another run, because {why}. {_holder(lease, now)}. That run may have left work "
        "unfinished: check with egi.secrets.operate.show_status."
    )


def _holder(lease: Lease, now: int) -> str:
    run, process = lease.run, lease.run.process
    minutes = max(0, now - lease.since) // 60
    return (
        f"{run.operator} has held the lock since {_time(lease.since)} ({minutes} min) with {run.playbook}, process "
        f"{process.pid} of {process.user} on {process.host}"
    )


def _time(seconds: int) -> str:
    return time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(seconds))
