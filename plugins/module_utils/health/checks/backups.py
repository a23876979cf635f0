"""Backups, and the operators' keys for them."""

from __future__ import annotations

import datetime as dt
import statistics
from collections.abc import Callable, Mapping

from ...node import pages
from ...node.backup_dates import TOLERANCE, dates, is_future
from ..facts import Facts, rule
from ..model import (
    COMPARISON,
    FOUND,
    HOST,
    SERVICE,
    WARNING,
    Check,
    Finding,
)
from ..reports.backups import Backup, BackupReport, Rehearsal

MISSED = 2  # backups in a row that a host may miss
GRACE = 900.0  # additional seconds to send and verify a backup
_DEPLOY_ADVICE = "Run egi.secrets.deploy.backup."
_NO_LOGIN_SHELLS = ("/nologin", "/false", "/true")
_HOUR = 3600.0
_DAY = 24 * _HOUR
_REHEARSAL_PLAYBOOK = "egi.secrets.operate.rehearse_restore"
# Maximum seconds between restore rehearsals: a month, plus a few days for the operators to meet.
MAX_REHEARSAL_INTERVAL = 35 * _DAY
KEY_EXPIRY_WARNING_SECONDS = 60 * _DAY  # warn this many seconds before an operator's PGP key expires
RAFT_KEY = 26 * _HOUR  # maximum age of Raft's TLS key in seconds; the active node rotates it daily

Reports = Mapping[str, BackupReport | None]

# A host that only stores backups runs no checks, so Prometheus reads the metrics of its backup job.
_STORE, _ALL_HOSTS_SELECTOR = '{job="secrets-backup"}', '{job=~"secrets|secrets-backup"}'

# fmt: off
MISSING = Check("BackupMissing", WARNING, SERVICE, pages.BACKUP,
    f"No host has verified a backup for {MISSED + 1} times backup_interval.",
    "Read `journalctl -u secrets-backup` on the nodes, and fix the error that it shows.",
    delay="15m", why_not_local=COMPARISON,
    promql=f"""time() - max(secrets_backup_verified_timestamp_seconds{_ALL_HOSTS_SELECTOR} < time() + {TOLERANCE:g})
    > {MISSED + 1} * max(secrets_backup_interval_seconds{_ALL_HOSTS_SELECTOR})""")
NOT_STORED = Check("BackupNotStored", WARNING, HOST, pages.BACKUP,
    f"The newest backup is older than {MISSED} times backup_interval and {GRACE / 60:g} min, a member's newest backup is "
    "damaged, or the host cannot receive or read backups.",
    "Read `journalctl -u secrets-backup` on this host and on the nodes that send to it. Check its disk space, its SSH "
    "port, and that its security baseline lets `secrets-backup` log in. `egi.secrets.deploy.backup` repairs the account's "
    "shell and the owner of the files.", delay="15m",
    promql=f"""{FOUND} or secrets_backup_newest_damaged{_STORE} == 1
    or secrets_backup_unreadable_files{_STORE} > 0 or up{_STORE} unless
    time() - secrets_backup_verified_timestamp_seconds{_STORE}
    < {MISSED} * secrets_backup_interval_seconds{_STORE} + {GRACE:g}""")
NOT_COPIED = Check("BackupNotCopied", WARNING, HOST, pages.BACKUP_COPIES, "The backups are not copied to S3 or SFTP.",
    "Check the address, credentials and free space of the remote storage. The status shows the last error.",
    delay="15m", promql=f"{FOUND} or secrets_backup_newest_copied{_STORE} == 0")
FUTURE = Check("BackupFromFuture", WARNING, HOST, pages.CLOCK, "Backups have a date in the future.",
    "Correct the host's clock. Then delete these backups, or wait until they expire.",
    promql=f"{FOUND} or secrets_backup_future_dates{_STORE} > 0")
DISK_SPACE_LOW = Check("BackupRoomLow", WARNING, HOST, pages.BACKUP,
    "Disk space for backups is low, so older ones are pruned.",
    "Raise `backup_limit`, free disk space, or shorten the retention.",
    routine=True, promql=f"{FOUND} or secrets_backup_room_low{_STORE} > 0")
NOT_REHEARSED = Check("RestoreNotRehearsed", WARNING, SERVICE, pages.REHEARSE,
    f"No restore was rehearsed for {MAX_REHEARSAL_INTERVAL / _DAY:g} days, or since the last rekey.",
    "Operators run `egi.secrets.operate.rehearse_restore` one after the other, until the threshold of shares is reached.",
    why_not_local=COMPARISON,
    promql=f"""time() - max(secrets_backup_rehearsed_timestamp_seconds{_ALL_HOSTS_SELECTOR}) > {MAX_REHEARSAL_INTERVAL:.0f}
    or count(topk(1, secrets_backup_keys_timestamp_seconds) unless on (seal) secrets_backup_rehearsed_keys)
        and max(secrets_backup_ever_rehearsed) == 1""")
KEY_EXPIRES = Check("OperatorKeyExpires", WARNING, SERVICE, pages.BACKUP,
    f"An operator's PGP key expires within {KEY_EXPIRY_WARNING_SECONDS / _DAY:g} days.",
    "Put the extended key into the operator's `pgp_key_file`, and run `egi.secrets.deploy.backup`.", labels=("operator",))
KEY_UNUSABLE = Check("OperatorKeyUnusable", WARNING, SERVICE, pages.BACKUP,
    "An operator's PGP key has expired or is revoked, and cannot decrypt new backups.",
    "Put an extended or new key into the operator's `pgp_key_file`, and run `egi.secrets.deploy.backup`. A new key also "
    "needs `egi.secrets.operate.rekey`.", labels=("operator",))
AUDIT_ALTERED = Check("AuditFilesAltered", WARNING, SERVICE, pages.AUDIT, "Rotated audit files are altered or missing.",
    "Ask whether an operator has moved or edited the files. If not, treat this as a security incident.",
    promql=f"{FOUND} or max(secrets_backup_audit_files_altered{_STORE}) > 0")
RAFT_KEY_OLD = Check("RaftKeyNotReplaced", WARNING, SERVICE, pages.CLOCK,
    f"The TLS key of Raft was not replaced for {RAFT_KEY / _HOUR:g} h. Do not restart any server.",
    "Correct the clocks, and copy the newest backups to your controller. Then choose one of the runbook's repairs.")
# fmt: on


@rule(NOT_STORED)
def storage(facts: Facts) -> list[Finding]:
    """Return findings for hosts without a recent valid backup. Its age is ignored while no node is active."""
    reports = facts.backups
    without = ", ".join(host for host, report in reports.items() if report is None)
    findings = [NOT_STORED.found(f"{without} cannot take or store backups. {_DEPLOY_ADVICE}", without)] if without else []
    findings += _findings_by_cause(NOT_STORED, facts, lambda _, report: _read_problem(report))
    findings += _findings_by_cause(NOT_STORED, facts, lambda _, report: _damage_problem(report))
    return findings + _findings_by_cause(
        NOT_STORED, facts, lambda host, own: _storage_problem(host, own, reports, has_leader=facts.has_leader)
    )


@rule(NOT_COPIED)
def copies(facts: Facts) -> list[Finding]:
    """Return the hosts that do not copy their backups to the remote storage."""
    return _findings_by_cause(NOT_COPIED, facts, lambda _, report: _copy_problem(report))


@rule(FUTURE)
def future_dates(facts: Facts) -> list[Finding]:
    """Return the hosts with backups that are dated in the future."""
    return _findings_by_cause(FUTURE, facts, lambda _, report: _future_date_problem(report))


@rule(DISK_SPACE_LOW)
def disk_space(facts: Facts) -> list[Finding]:
    """Return the hosts with too little disk space for their backups."""
    return _findings_by_cause(DISK_SPACE_LOW, facts, lambda _, report: _disk_space_problem(report))


def _findings_by_cause(check: Check, facts: Facts, problem_of: Callable[[str, BackupReport], str]) -> list[Finding]:
    """Return one finding per distinct problem. `problem_of` returns a message in which `{}` stands for the host names."""
    problems: dict[str, list[str]] = {}
    for host, report in facts.backups.items():
        if report and (problem := problem_of(host, report)):
            problems.setdefault(problem, []).append(host)
    return [check.found(problem.replace("{}", ", ".join(hosts), 1), ", ".join(hosts)) for problem, hosts in problems.items()]


@rule(KEY_EXPIRES, KEY_UNUSABLE)
def operator_keys(facts: Facts) -> list[Finding]:
    """Return the operators' PGP keys that cannot be used, or expire soon."""
    reports = facts.backups
    findings = []
    for report in filter(None, reports.values()):
        for key in report["operator_keys"]:
            name = key["operator"]
            if key["problem"]:
                state = f"{key['problem']}, so {name} cannot decrypt new backups"
            elif key["expires"] and key["expires"] - report["now"] < KEY_EXPIRY_WARNING_SECONDS:
                state = f"expires on {dt.datetime.fromtimestamp(key['expires'], dt.UTC):%Y-%m-%d}"
            else:
                continue
            message = (
                f"The PGP key of {name} {state}. Put an extended or new key into pgp_key_file. {_DEPLOY_ADVICE} "
                "A new key also needs egi.secrets.operate.rekey."
            )
            findings.append((KEY_UNUSABLE if key["problem"] else KEY_EXPIRES).found(message, operator=name))
    return list(dict.fromkeys(findings))


@rule(NOT_REHEARSED)
def rehearsal(facts: Facts) -> list[Finding]:
    """Return a finding if a restore rehearsal is due."""
    reports = facts.backups
    available = [report for report in reports.values() if report]
    if not available:
        return []
    last = last_rehearsal(reports)
    since = last["time"] if last else min(report["installed"] for report in available)
    backups = [backup for report in available for backup in past_backups(report, median_time(reports)) if backup["verified"]]
    newest = max(backups, key=arrival, default=None)
    if last and newest and newest.get("seal") != last["seal"]:
        why = "The key shares were replaced since a restore was last rehearsed"
    elif is_future(since, median_time(reports)):
        why = "No restore was rehearsed since the installation, whose date is in the future"
    elif median_time(reports) - since > MAX_REHEARSAL_INTERVAL:
        why = f"No restore was rehearsed for {(median_time(reports) - since) / _DAY:.0f} days"
    else:
        return []
    return [NOT_REHEARSED.found(f"{why}. Run {_REHEARSAL_PLAYBOOK} with the other share-holders, one at a time.")]


@rule(AUDIT_ALTERED)
def audit_files(facts: Facts) -> list[Finding]:
    """Return the rotated audit files that differ from what other hosts have recorded."""
    reports = facts.backups
    altered: dict[tuple[str, str], set[str]] = {}
    for report in filter(None, reports.values()):
        for sender, problems in report.get("audit", {}).items():
            for problem, files in problems.items():
                altered.setdefault((sender, problem), set()).update(files)
    return [
        AUDIT_ALTERED.found(f"Rotated audit files of {sender} are {problem}: {len(files)}. The newest is {max(files)}.")
        for (sender, problem), files in altered.items()
        if files
    ]


@rule(RAFT_KEY_OLD)
def raft_key(facts: Facts) -> list[Finding]:
    """Return a finding if the backups show that Raft's TLS key is no longer rotated. See node/raft_key.py."""
    reports = facts.backups
    age = max((report.get("raft_key_unchanged", 0) for report in reports.values() if report), default=0)
    message = (
        f"The TLS key of Raft was not replaced for {age / _HOUR:.0f} h, so it is probably valid only from a date in the "
        "future. Do not restart any server: it could not join the others again."
    )
    return [RAFT_KEY_OLD.found(message)] if age > RAFT_KEY else []


def last_rehearsal(reports: Reports) -> Rehearsal | None:
    """Return the most recent restore rehearsal that any host reports."""
    records = [last for report in reports.values() if report and (last := report.get("rehearsed"))]
    past = [record for record in records if not is_future(record["time"], median_time(reports))]
    return max(past, key=lambda record: record["time"], default=None)


def median_time(reports: Reports) -> float:
    """Return the median of the hosts' clocks, which is correct even if one of three is wrong."""
    return float(statistics.median_high(report["now"] for report in reports.values() if report))


def past_backups(report: BackupReport, now: float) -> list[Backup]:
    """Return the backups of a host in the order of their arrival, without those whose date is in the future."""
    return [backup for backup in report["backups"] if not is_future(backup["received"], now)]


def arrival(backup: Backup) -> tuple[float, float]:
    """Return the earliest and the latest time at which a backup may have arrived."""
    return dates(backup["received"], backup.get("taken", 0))


def _checked_backups(report: BackupReport) -> list[Backup]:
    return [backup for backup in past_backups(report, report["now"]) if backup["verified"] is not None]


def _damaged_backups(report: BackupReport) -> list[Backup]:
    """Return the newest backup of each member, if it has failed its verification."""
    newest = {backup["sender"]: backup for backup in _checked_backups(report) if backup["sender"] in report["members"]}
    return [backup for backup in newest.values() if not backup["verified"]]


def _damage_problem(report: BackupReport) -> str:
    if not (damaged := _damaged_backups(report)):
        return ""
    senders = " and from ".join(sorted(backup["sender"] for backup in damaged))
    reasons = _with_full_stop("; ".join(sorted({backup["problem"] for backup in damaged})))
    return f"The newest backup from {senders} at {{}} cannot be restored: {reasons}"


def _storage_problem(host: str, report: BackupReport, reports: Reports, *, has_leader: bool) -> str:
    """Return what is wrong with the backups that a host receives, with `{}` for its name; empty if nothing is."""
    if (shell := report.get("shell", "")).endswith(_NO_LOGIN_SHELLS):
        return (
            f"Backups cannot be sent to {{}}: the account secrets-backup has the shell {shell}, so sshd cannot run the "
            "program that receives them. Exempt the account from the host's security baseline (dev-sec: os_ignore_users: "
            f"[secrets-backup]). Then run egi.secrets.deploy.backup. See {pages.BASELINE}."
        )
    if any(backup in _damaged_backups(report) for backup in _checked_backups(report)[-1:]):
        return ""  # `_damage_problem` reports the cause
    unreached = {sender: why for sender, other in reports.items() if other and (why := other.get("unreached", {}).get(host))}
    if unreached:
        causes = _with_full_stop("; ".join(sorted(set(unreached.values()))))
        return (
            f"{', '.join(unreached)} cannot send backups to {{}}: {causes} Check its backup_ssh_port and firewall, and that "
            f"its sshd and PAM admit the account secrets-backup. See {pages.BASELINE}."
        )
    age = newest_age(report)
    since = abs(report["now"] - report["installed"]) if age is None else age
    if since < MISSED * report["interval"] + GRACE or not has_leader:
        return ""
    reasons = {
        sent.get("reason") or sent["problem"].removeprefix(f"{host}: ")  # a stored attempt may have no reason
        for other in reports.values()
        if other and (sent := other["sent"].get(host)) and sent["problem"]
    }
    why = "; ".join(sorted(reasons)) or "no host has tried to send one"
    message = "No verified backup" if age is None else f"No new verified backup for {age / _HOUR:.0f} h"
    return message + " at {}: " + _with_full_stop(why)


def _read_problem(report: BackupReport) -> str:
    """Return which backups or state files a host cannot read, with `{}` for its name; empty if it can read all."""
    unknown = [backup for backup in report["backups"] if backup["verified"] is None and backup["problem"]]
    if unknown:
        problem = f"Backups at {{}} are kept, but cannot be verified: {len(unknown)}, such as {unknown[0]['name']}"
        reason = unknown[0]["problem"]
    elif errors := report["unreadable"]:
        problem, reason = "The backup job at {} cannot read its state", "; ".join(errors)
    else:
        return ""
    advice = "Run egi.secrets.deploy.vault." if unknown and report.get("server_missing") else _DEPLOY_ADVICE
    return f"{problem}: {_with_full_stop(reason)} {advice} If that does not help, see docs/backup.md#unreadable-files."


def _copy_problem(report: BackupReport) -> str:
    """Return why the newest verified backup was not copied to the remote storage within `GRACE`; empty if it was."""
    due = [backup for backup in report["backups"] if backup["verified"] and backup["received"] < report["now"] - GRACE]
    if not report.get("copy_to") or not due or due[-1].get("copied_to") == report["copy_to"]:
        return ""
    reason = _with_full_stop(due[-1]["problem"] or "no attempt yet")
    return f"The backups of {{}} are not copied to {report['copy_to']}: {reason}"


def _future_date_problem(report: BackupReport) -> str:
    future = [backup["name"] for backup in report["backups"] if is_future(backup["received"], report["now"])]
    if not future:
        return ""
    return (
        f"Backups at {{}} have a date in the future: {len(future)}, such as {future[-1]}. They do not count as new. Check "
        "the host's clock. If the clock is correct, delete these files, or wait until they expire."
    )


def _disk_space_problem(report: BackupReport) -> str:
    spaces = report["low_room"].values()
    if not spaces:
        return ""
    needed, size = max(space["needed"] for space in spaces) / 1e9, min(space["size"] for space in spaces) / 1e9
    pruned = any(space["thinned"] is not None for space in spaces)
    return (
        f"The backups of a sender need {needed:.1f} GB at {{}}, and may use {size:.1f} GB. "
        f"{'Older ones are pruned' if pruned else 'Near that size, older ones will be pruned'}. Raise "
        "backup_limit, free disk space, or shorten the retention."
    )


def _with_full_stop(text: str) -> str:
    return f"{text.rstrip('.')}."


def newest_age(report: BackupReport) -> float | None:
    """Return the age of a host's newest verified backup in seconds; None if it has none."""
    received = [arrival(backup)[0] for backup in past_backups(report, report["now"]) if backup["verified"]]
    return report["now"] - max(received) if received else None
