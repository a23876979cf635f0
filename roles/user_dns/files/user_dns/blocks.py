"""Tracks the users who are blocked by `user_dns_blocked_users` or by egi.secrets.operate.block_user.

block_user creates an empty file per user. Using files means that restoring a database dump cannot unblock anyone. They are
read on every request, so blocking needs no restart. `vault_config_case_sensitive_subjects` says whether subjects are
case-sensitive. If it is not set, the cluster's own setting applies, which is copied together with its blocks.
"""

from __future__ import annotations

import os
from collections.abc import Collection
from pathlib import Path
from urllib.parse import quote, unquote

from .config import STATE, config
from .markers import touched

FOLDER = STATE / "blocked"  # these blocks hold for every spelling, and their names are in lower case
EXACT = STATE / "blocked-exactly"  # blocks that were made while subjects were case-sensitive
COPIED = STATE / "blocks-copied"  # exists once the cluster's list of blocked users has been copied to this host
CASE_SENSITIVE = STATE / "case-sensitive"  # exists if the cluster's subjects were case-sensitive at the last copy


def _is_case_sensitive() -> bool:
    declared = config().case_sensitive_subjects
    return touched(CASE_SENSITIVE) is not None if declared is None else declared


def key(subject: str) -> str:
    """Return a text that is equal for all spellings that mean the same user."""
    return subject if _is_case_sensitive() else subject.lower()


def for_every_spelling() -> set[str]:
    """Return the subjects that block_user has blocked whatever their case, in lower case."""
    earlier = set() if _is_case_sensitive() else _subjects_in(EXACT)
    return _subjects_in(FOLDER) | set(map(str.lower, earlier))


def by_spelling() -> set[str]:
    """Return the subjects that block_user has blocked in exactly this spelling."""
    return _subjects_in(EXACT) if _is_case_sensitive() else set()


def is_listed(subject: str) -> bool:
    """Return whether block_user has blocked a user."""
    return subject.lower() in for_every_spelling() or subject in by_spelling()


def is_declared(subject: str) -> bool:
    """Return whether the inventory blocks a user."""
    return key(subject) in map(key, config().blocked_users)


def is_blocked(subject: str) -> bool:
    """Return whether a user is blocked, by the inventory or by block_user."""
    return is_declared(subject) or is_listed(subject)


def add(subjects: Collection[str], *, all_spellings: bool) -> None:
    """Block users. `all_spellings` says that no other spelling of these subjects is blocked in the cluster."""
    folder = EXACT if _is_case_sensitive() else FOLDER
    folder.mkdir(exist_ok=True)
    for subject in subjects:
        _file(folder, key(subject)).touch()
    for each in (folder, STATE):  # sync the directories, so that the blocks survive a power failure
        descriptor = os.open(each, os.O_RDONLY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)
    if all_spellings and folder == EXACT:
        for subject in subjects:
            _file(FOLDER, subject.lower()).unlink(missing_ok=True)


def remove(subject: str) -> None:
    """Unblock a user."""
    _file(FOLDER, subject.lower()).unlink(missing_ok=True)
    for spelling in _subjects_in(EXACT):
        if key(spelling) == key(subject):
            _file(EXACT, spelling).unlink(missing_ok=True)


def _subjects_in(folder: Path) -> set[str]:
    try:
        return {unquote(file.name) for file in folder.iterdir()}
    except FileNotFoundError:  # nobody was blocked yet. Other errors propagate, to fail closed
        return set()


def _file(folder: Path, subject: str) -> Path:
    return folder / quote(subject, safe="@")
