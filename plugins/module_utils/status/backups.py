"""The backups in the status, from what `secrets-backup status` prints on each host."""

from __future__ import annotations

import datetime as dt
import statistics
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from .. import values
from ..node.backup_dates import dates, is_future
from ..node.pages import AUDIT, BACKUP, CLOCK, REHEARSE
from ..programs.backup import places
from ..programs.backup.errors import BackupError
from ..programs.common.report import Todo

MISSED = 2  # backups in a row that a host may miss
GRACE = 900.0  # seconds beside that, to send and verify one
_DEPLOY = "Run egi.secrets.deploy.backup."
_NOT_STORED = "SecretsBackupNotStored"
_HOUR = 3600.0
_DAY = 24 * _HOUR
_REHEARSE = "egi.secrets.operate.rehearse_restore"
REHEARSAL = 35 * _DAY  # seconds between two rehearsals of a restore: a month, and some days for the operators to meet
KEY_WARNING = 60 * _DAY  # seconds before an operator's PGP key expires
RAFT_KEY = 26 * _HOUR  # seconds after which the active node must have replaced the TLS key of Raft; it does so daily

Reports = Mapping[str, Mapping[str, Any] | None]


@dataclass(frozen=True)
class NewestBackup:
    """The newest verified backup.

    Attributes:
        age: seconds since it was received.
        hosts: the hosts that have a verified backup of this age, or newer than the one before it.
        rehearsed: seconds since the operators' shares last opened a backup; None: never.
    """

    age: float
    hosts: tuple[str, ...]
    rehearsed: float | None = None


def newest_backup(reports: Reports) -> NewestBackup | None:
    """Return the newest verified backup; None if there is none.

    Args:
        reports: host → what `secrets-backup status` prints there; None if it prints nothing.
    """
    ages = {host: age for host, report in reports.items() if report and (age := _age(report)) is not None}
    if not ages:
        return None
    newest = min(ages.values())
    interval = max(report["interval"] for report in reports.values() if report)
    hosts = tuple(host for host, age in ages.items() if age < newest + interval / 2)
    last = _last_rehearsal(reports)
    return NewestBackup(newest, hosts, _now(reports) - last["time"] if last else None)


def to_open(reports: Reports, folder: str, before: str) -> dict[str, Any]:
    """Choose the backup that the operators open with their shares.

    Args:
        reports: of the cluster's members, as above.
        folder: whose secrets they want back; empty: they only rehearse a restore.
        before: the newest backup before this time, in UTC, such as `2026-12-18T12:00`. Empty: the newest.

    Returns:
        `host`, the backup's `name`, and whether another operator has opened it: `started`.

    Raises:
        BackupError: another backup is open, or there is no such backup.
    """
    for host, report in reports.items():
        copy = report.get("open") if report else None
        if copy and copy["folder"] == folder and (not before or _until(before) == _until(copy["before"])):
            return {"host": host, "name": copy["backup"], "started": True}
        if copy:
            what = places.shown(copy["folder"]) if copy["folder"] else "a rehearsal"
            raise BackupError(
                f"Operators have the backup {copy['backup']} open on {host}, for {what}. Finish that first, or end it there "
                "with `systemctl stop secrets-backup-open`"
            )
    _, host, name = _newest(reports, before)
    return {"host": host, "name": name, "started": False}


def _until(before: str) -> float:
    try:
        return values.time(before).timestamp() if before else float("inf")
    except ValueError as error:
        raise BackupError(f"before {error}".rstrip(".")) from None


def _newest(reports: Reports, before: str) -> tuple[float, str, str]:
    """Return when the newest verified backup from before a time was received, its host and its name."""
    until = _until(before)
    found = [
        (_dates(each)[0], host, each["name"])
        for host, report in reports.items()
        if report
        for each in _dated(report, _now(reports))
        if each["verified"] and _dates(each)[1] <= until
    ]
    if not found:
        raise BackupError(
            f"No member of the cluster has a verified backup{f' from before {before}' if before else ''}. To find out why, "
            "run egi.secrets.operate.show_status"
        )
    return max(found)


def backups_todo(reports: Reports, *, has_leader: bool) -> list[Todo]:
    """Return the problems with the backups, one for all hosts with the same cause.

    Args:
        reports: of the hosts that were reached, as above.
        has_leader: without an active node, missing backups are no problem of their own.
    """
    without = [host for host, report in reports.items() if report is None]
    todo = [Todo(f"{', '.join(without)} cannot take or store backups. {_DEPLOY}", BACKUP, _NOT_STORED)] if without else []
    problems: dict[tuple[str, str], list[str]] = {}
    for host, report in reports.items():
        if report:
            problems.setdefault((_problem(host, report, reports, has_leader=has_leader), _NOT_STORED), []).append(host)
            problems.setdefault((_copy_problem(report), "SecretsBackupNotCopied"), []).append(host)
            problems.setdefault((_date_problem(report), "SecretsBackupFromFuture"), []).append(host)
            problems.setdefault((_room_problem(report), "SecretsBackupRoomLow"), []).append(host)
    todo += _key_todo(reports) + _rehearsal_todo(reports) + _audit_todo(reports) + _raft_key_todo(reports)
    return todo + [
        Todo(problem.replace("{}", ", ".join(hosts), 1), BACKUP, alert)
        for (problem, alert), hosts in problems.items()
        if problem
    ]


def _key_todo(reports: Reports) -> list[Todo]:
    """Return the operators' PGP keys that cannot be used, or expire soon."""
    found = []
    for report in filter(None, reports.values()):
        for key in report.get("operator_keys", []):  # older releases do not report them
            name = key["operator"]
            if key["problem"]:
                what = f"{key['problem']}, so {name} cannot decrypt new backups"
            elif key["expires"] and key["expires"] - report["now"] < KEY_WARNING:
                what = f"expires on {dt.datetime.fromtimestamp(key['expires'], dt.UTC):%Y-%m-%d}"
            else:
                continue
            what = f"The PGP key of {name} {what}. Put an extended or new key into pgp_key_file. {_DEPLOY}"
            found.append(Todo(what, BACKUP, "SecretsOperatorKeyUnusable" if key["problem"] else "SecretsOperatorKeyExpires"))
    return list(dict.fromkeys(found))


def _rehearsal_todo(reports: Reports) -> list[Todo]:
    """Return whether the operators must open a backup with their shares again."""
    known = [report for report in reports.values() if report]
    if not known:
        return []
    last = _last_rehearsal(reports)
    since = last["time"] if last else min(report["installed"] for report in known)
    backups = [each for report in known for each in _dated(report, _now(reports)) if each["verified"]]
    newest = max(backups, key=_dates, default=None)
    if last and newest and newest["seal"] != last["seal"]:
        why = "The key shares were replaced since a restore was last rehearsed"
    elif is_future(since, _now(reports)):
        why = "No restore was rehearsed since the installation, whose date is in the future"
    elif _now(reports) - since > REHEARSAL:
        why = f"No restore was rehearsed for {(_now(reports) - since) / _DAY:.0f} days"
    else:
        return []
    return [
        Todo(
            f"{why}. A threshold of operators runs {_REHEARSE}, one after the other.", REHEARSE, "SecretsRestoreNotRehearsed"
        )
    ]


def _audit_todo(reports: Reports) -> list[Todo]:
    """Return the rotated audit files that differ from what other hosts remember."""
    found: dict[tuple[str, str], set[str]] = {}
    for report in reports.values():
        for sender, problems in (report or {}).get("audit", {}).items():
            for problem, files in problems.items():
                found.setdefault((sender, problem), set()).update(files)
    return [
        Todo(
            f"Rotated audit files of {sender} are {problem}: {len(files)}. The newest is {max(files)}.",
            AUDIT,
            "SecretsAuditFilesAltered",
        )
        for (sender, problem), files in found.items()
        if files
    ]


def _raft_key_todo(reports: Reports) -> list[Todo]:
    """Return whether the backups show that Raft's TLS key is not replaced any more. node/raft_key.py says why."""
    age = max((report.get("raft_key_unchanged", 0) for report in reports.values() if report), default=0)
    what = (
        f"The TLS key of Raft was not replaced for {age / _HOUR:.0f} h, so it is probably valid only from a date in the "
        "future. Do not restart any server: it could not join the others again."
    )
    return [Todo(what, CLOCK, "SecretsRaftKeyNotReplaced")] if age > RAFT_KEY else []


def _last_rehearsal(reports: Reports) -> Mapping[str, Any] | None:
    found = [report["rehearsed"] for report in reports.values() if report and report.get("rehearsed")]
    past = [each for each in found if not is_future(each["time"], _now(reports))]
    return max(past, key=lambda each: each["time"], default=None)


def _now(reports: Reports) -> float:
    """Return the time, also if the clock of one of three hosts is wrong."""
    return float(statistics.median_high(report["now"] for report in reports.values() if report))


def _dated(report: Mapping[str, Any], now: float) -> list[Mapping[str, Any]]:
    """Return the backups of a host in the order of their arrival, without those whose date is in the future."""
    return [each for each in report["backups"] if not is_future(each["received"], now)]


def _dates(backup: Mapping[str, Any]) -> tuple[float, float]:
    return dates(backup["received"], backup.get("taken", 0))


def _problem(host: str, report: Mapping[str, Any], reports: Reports, *, has_leader: bool) -> str:
    """Return what is wrong with the backups that a host receives, with `{}` for its name; empty if nothing is."""
    failed = next((each for each in reversed(_dated(report, report["now"])) if each["verified"] is not None), None)
    if failed and not failed["verified"]:
        return f"The newest backup from {failed['sender']} at {{}} cannot be restored: {_sentence(failed['problem'])}"
    unreached = {sender: why for sender, each in reports.items() if each and (why := each.get("unreached", {}).get(host))}
    if unreached:
        causes = _sentence("; ".join(sorted(set(unreached.values()))))
        return f"{', '.join(unreached)} cannot send backups to {{}}: {causes} Check its backup_ssh_port, firewall and sshd."
    age = _age(report)
    since = abs(report["now"] - report["installed"]) if age is None else age
    if since < MISSED * report["interval"] + GRACE or not has_leader:
        return ""
    reasons = {
        sent["problem"].removeprefix(f"{host}: ")
        for each in reports.values()
        if each and (sent := each["sent"].get(host)) and sent["problem"]
    }
    why = "; ".join(sorted(reasons)) or "no host has tried to send one"
    what = "No verified backup" if age is None else f"No new verified backup for {age / _HOUR:.0f} h"
    return what + " at {}: " + _sentence(why)


def _copy_problem(report: Mapping[str, Any]) -> str:
    """Return why the newest verified backup is not at the remote, after some attempts."""
    due = [each for each in report["backups"] if each["verified"] and each["received"] < report["now"] - GRACE]
    if not report.get("copy_to") or not due or due[-1]["copied_to"] == report["copy_to"]:
        return ""
    return f"The backups of {{}} are not copied to {report['copy_to']}: {_sentence(due[-1]['problem'] or 'no attempt yet')}"


def _date_problem(report: Mapping[str, Any]) -> str:
    future = [each["name"] for each in report["backups"] if is_future(each["received"], report["now"])]
    if not future:
        return ""
    return (
        f"Backups at {{}} have a date in the future: {len(future)}, such as {future[-1]}. They do not count as new. Check "
        "the host's clock. If it is right now, delete these files, or wait until they expire."
    )


def _room_problem(report: Mapping[str, Any]) -> str:
    rooms = report.get("low_room", {}).values()  # older releases do not report it
    if not rooms:
        return ""
    needed, size = max(each["needed"] for each in rooms) / 1e9, min(each["size"] for each in rooms) / 1e9
    thinned = any(each["thinned"] is not None for each in rooms)
    return (
        f"The backups of a sender need {needed:.1f} GB at {{}}, and have room for {size:.1f} GB. "
        f"{'Older ones are thinned out' if thinned else 'Near that size, older ones will be thinned out'}. Raise "
        "backup_limit, make space on the disk, or keep fewer."
    )


def _sentence(text: str) -> str:
    return f"{text.rstrip('.')}."


def _age(report: Mapping[str, Any]) -> float | None:
    """Return the age of a host's newest verified backup in seconds; None if it has none."""
    received = [_dates(each)[0] for each in _dated(report, report["now"]) if each["verified"]]
    return report["now"] - max(received) if received else None
