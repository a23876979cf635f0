"""A node's copy of the record of standbys that cannot become active. programs/users_path/standby.py writes it."""

from __future__ import annotations

from typing import TypedDict

from ...node.takeover_record import COPY, COPY_VALID
from ..model import Source

FRESH = COPY_VALID


class TakeoverReport(TypedDict):
    """The takeover record as text, and the time at which the node read it from the cluster."""

    record: str
    time: float


SOURCE = Source("takeover", f"cat {COPY}", TakeoverReport)
