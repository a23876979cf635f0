"""A node's copy of the takeover record (programs/users_path/standby.py)."""

from __future__ import annotations

from typing import TypedDict

from ..model import Source

FRESH = 900  # maximum age of a copy in seconds; the job runs every minute


class TakeoverReport(TypedDict):
    """The text of the record, and when the node has read it."""

    record: str
    time: float


SOURCE = Source("takeover", "cat /var/lib/secrets-users-path/takeover.json", TakeoverReport)
