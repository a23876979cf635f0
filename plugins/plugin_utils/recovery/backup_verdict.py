"""Whether a backup counts as taken, decided from the results that roles/backup/tasks/take.yml has collected."""

import json
from collections.abc import Mapping, Sequence
from typing import Any, Literal, NotRequired, TypedDict

from ...module_utils.errors import SecretsError

Result = Mapping[str, Any]  # of a task
HostState = Literal["reported", "down", "skipped", "failed"]  # failed: no sudo, or no backup program

_CLOCK_TOLERANCE = 900  # seconds, as in the status
_NO_SENDER = "A backup needs SSH, sudo (--ask-become-pass) and egi.secrets.deploy.backup."
_NO_REASON = "See egi.secrets.operate.show_status."


class Backup(TypedDict):
    """The part of a listed backup that the verdict uses. `Stored` in programs/backup/storage.py documents it."""

    name: str
    received: float
    taken: float
    verified: bool | None
    problem: NotRequired[str]


class Report(TypedDict):
    """The part of the output of `secrets-backup status` that the verdict uses."""

    host: str
    now: float
    backups: list[Backup]
    sent: dict[str, Mapping[str, Any]]  # by receiver


class Verdict(TypedDict):
    """Whether there is a verified backup."""

    taken: Backup | dict[str, Any]  # empty if there is none
    problem: str  # why there is none, or why a host lacks it
    undelivered: bool  # a transfer has failed
    hosts: dict[str, HostState]


class Attempt(TypedDict):
    """The outcome of take-where-possible.yml."""

    sender: str  # empty if no node can take a backup
    name: str  # empty if there is no new verified backup
    problem: str
    warnings: list[str]


def verdict(statuses: Mapping[str, Result | None], *, sender: str, request: Result | None) -> Verdict:
    """Find the newest verified backup, or the reason why there is none.

    Args:
        statuses: each host → its result of `secrets-backup status`. It is empty for a host that takes no part.
        sender: the host that was asked for a backup.
        request: result of that request, whose first line is the sender's time. With None, a backup of any age counts.

    Raises:
        SecretsError: no task has collected the status of a host.
    """
    hosts: dict[str, HostState] = {}
    reports = []
    for host, result in statuses.items():
        if result is None:
            raise SecretsError(f"No task has read the backups on {host}. This is a bug in the playbook.")
        hosts[host], report = _read(result)
        reports += [report] if report else []
    backups = [backup for report in reports for backup in report["backups"]]
    since = 0 if request is None else _earliest_time(request)
    # A backup dated in the future does not count as new. The median clock tolerates one host with a wrong time.
    clocks = sorted(report["now"] for report in reports) or [0]
    until = clocks[len(clocks) // 2] + _CLOCK_TOLERANCE
    good = [each for each in backups if each["verified"] and since <= each["taken"] <= until and each["received"] <= until]
    # Only the sender's report describes the current attempt. The other hosts report earlier attempts.
    senders = [report for report in reports if request is None or report["host"] == sender]
    failed_transfers = [sent["problem"] for report in senders for sent in report["sent"].values() if sent["problem"]]
    damaged = [each for each in backups if request is not None and not each["verified"] and each["received"] >= since]
    problems = dict.fromkeys(filter(None, [*failed_transfers, *(each.get("problem") for each in damaged)]))
    return {
        "taken": max(reversed(good), key=lambda each: each["received"]) if good else {},
        "problem": " ".join(f"{problem.removesuffix('.')}." for problem in problems) or _NO_REASON,
        "undelivered": bool(failed_transfers),
        "hosts": hosts,
    }


def awaits_verification(status: Result) -> bool:
    """Return whether a host has a backup that it has not tried to verify yet."""
    report = _read(status)[1]
    return report is not None and any(each["verified"] is None and not each.get("problem") for each in report["backups"])


def first_sender(probes: Mapping[str, Result | None]) -> str:
    """Return the first node whose backup program works; empty if there is none. It never fails, because revocations use it.

    Args:
        probes: each node of the play → the result of running the program there.
    """
    return next((node for node, probe in probes.items() if probe and probe.get("rc") == 0), "")


def backup_attempt(sender: str, found: Verdict | None, warnings: Sequence[str], left_out: Sequence[str] = ()) -> Attempt:
    """Summarise an attempt to take a backup where that is possible.

    Args:
        sender: the result of `first_sender`.
        found: the verdict, or None if no backup was requested, as in check mode.
        warnings: about the recipients on the sender.
        left_out: the hosts that store backups, and that --limit excludes.
    """
    limit = f"--limit leaves out {' and '.join(left_out)}. Run the playbook without --limit." if left_out else ""
    if not sender:
        return {"sender": "", "name": "", "problem": f"{_NO_SENDER} {limit}".rstrip(), "warnings": []}
    if found is None:
        return {"sender": sender, "name": "", "problem": "", "warnings": list(warnings)}
    undelivered = [f"WARNING: not all hosts have received it. {found['problem']}"] if found["undelivered"] else []
    name, problem = found["taken"].get("name", ""), found["problem"]
    if limit and not name:  # the status cannot show this cause
        problem = f"{problem.removesuffix(_NO_REASON)} Another host must verify the backup, and {limit}".lstrip()
    return {"sender": sender, "name": name, "problem": problem, "warnings": [*undelivered, *warnings]}


def _read(status: Result) -> tuple[HostState, Report | None]:
    if status.get("unreachable"):
        return "down", None
    if not status or status.get("skipped"):
        return "skipped", None
    try:
        return "reported", json.loads(status.get("stdout", ""))
    except ValueError:
        return "failed", None


def _earliest_time(request: Result) -> float:
    """Return the earliest timestamp of a new backup. If the request did not reach the sender, no backup is new."""
    try:
        return int(request["stdout_lines"][0]) - 1  # the timestamp comes from the clock of the active node
    except LookupError, ValueError:
        return float("inf")
