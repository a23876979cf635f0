"""The output of `secrets-backup status`. Times are in seconds since the epoch, and sizes in bytes."""

from __future__ import annotations

from typing import NotRequired, TypedDict


class Backup(TypedDict):
    """A received backup. See programs/backup/storage.py."""

    name: str
    sender: str
    received: float
    verified: bool | None
    problem: str
    taken: NotRequired[float]
    index: NotRequired[int]
    seal: NotRequired[str]
    copied_to: NotRequired[str]


class Sent(TypedDict):
    """The last attempt to send a backup to one host."""

    time: float  # time of the last success; 0 without one
    problem: str
    reason: NotRequired[str]  # `problem` without the receiver's name as a prefix


class DiskSpace(TypedDict):
    """The disk space for the backups of one sender. See programs/backup/history.py."""

    needed: float
    size: float
    thinned: float | None


class Rehearsal(TypedDict):
    """The last restore rehearsal, in which operators unsealed a backup with their key shares."""

    time: float
    seal: str


class OpenBackup(TypedDict):
    """A backup that is restored to a temporary server."""

    backup: str
    folder: str
    before: NotRequired[str]


class OperatorKey(TypedDict):
    """The PGP key of an operator."""

    operator: str
    problem: str
    expires: float | None


class BackupReport(TypedDict):
    """The backups on one host."""

    now: float
    installed: float
    interval: float
    backups: list[Backup]
    sent: dict[str, Sent]
    members: list[str]
    server_missing: NotRequired[bool]
    copy_to: NotRequired[str]
    unreadable: list[str]
    unreached: NotRequired[dict[str, str]]
    shell: NotRequired[str]  # of the account secrets-backup
    low_room: dict[str, DiskSpace]
    raft_key_unchanged: NotRequired[float]
    open: NotRequired[OpenBackup | None]
    rehearsed: NotRequired[Rehearsal | None]
    operator_keys: list[OperatorKey]
    audit: NotRequired[dict[str, dict[str, list[str]]]]


class ExceededQuota(TypedDict):
    """A storage quota that blocks writes."""

    reason: str
    used: float
    budget: float
    folder: str
    place: str
    period: str


class LimitsJob(TypedDict):
    """The last run of secrets-budgets or secrets-audit-limit."""

    checked: float
    problem: NotRequired[str]
    everybody: NotRequired[bool]  # only secrets-budgets on the active node reports this and the next two fields
    stays_active: NotRequired[str]
    stops: NotRequired[list[ExceededQuota]]
    used: NotRequired[float]  # only secrets-audit-limit reports this and the next two fields
    room: NotRequired[float]
    deleted: NotRequired[float]


class LimitsReport(TypedDict):
    """The jobs that limit disk usage. They are parsed separately, so that their errors do not hide the backups."""

    now: float
    limits: dict[str, LimitsJob]
