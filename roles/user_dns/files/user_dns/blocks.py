"""Tracks the users who are blocked by `user_dns_blocked_users` or by egi.secrets.operate.block_user.

block_user creates an empty file per user. Using files means that restoring a database dump cannot unblock anyone. They are
read on every request, so blocking needs no restart. As in the cluster, subjects are case-insensitive.
"""

from __future__ import annotations

import os
from collections.abc import Iterable
from urllib.parse import quote, unquote

from .config import STATE, config

FOLDER = STATE / "blocked"
COPIED = STATE / "blocks-copied"  # exists once the cluster's list of blocked users has been copied to this host


def listed() -> set[str]:
    """Return the subjects that block_user has blocked, in lower case."""
    try:
        return {unquote(file.name) for file in FOLDER.iterdir()}
    except FileNotFoundError:  # nobody was blocked yet. Other errors propagate, to fail closed
        return set()


def is_blocked(subject: str) -> bool:
    """Return whether a user is blocked, by the inventory or by block_user."""
    return subject.lower() in config().blocked_users or subject.lower() in listed()


def add(subjects: Iterable[str]) -> None:
    """Block users."""
    FOLDER.mkdir(exist_ok=True)
    for subject in subjects:
        (FOLDER / _name(subject)).touch()
    for folder in (FOLDER, STATE):  # sync the directories, so that the blocks survive a power failure
        descriptor = os.open(folder, os.O_RDONLY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)


def remove(subject: str) -> None:
    """Unblock a user."""
    (FOLDER / _name(subject)).unlink(missing_ok=True)


def _name(subject: str) -> str:
    return quote(subject.lower(), safe="@")
