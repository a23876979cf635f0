"""A node's copy of the record of standbys that cannot become active. programs/users_path/standby.py writes it."""

from __future__ import annotations

from typing import TypedDict

from ..model import Source

FRESH = 900  # maximum age of a copy in seconds; the job runs every minute


class TakeoverReport(TypedDict):
    """The takeover record as text, and the time at which the node read it from the cluster."""

    record: str
    time: float


SOURCE = Source("takeover", "cat /var/lib/secrets-users-path/takeover.json", TakeoverReport)
