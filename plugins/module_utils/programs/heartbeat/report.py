"""The file in which the heartbeat keeps its result, and the state for its next run."""

from __future__ import annotations

from pathlib import Path
from typing import TypedDict

from ...common import files, shapes
from .routing import Record


class HeartbeatReport(TypedDict):
    """The result of the last heartbeat run. Times are epoch seconds. URLs are stored as hashes, because they are secret."""

    time: float
    called: float | None  # when this node's own heartbeat was last accepted
    problems: list[str]  # why this node withholds its heartbeat
    refused: list[str]
    known_urls: list[str]  # URLs that were called at least once
    silent_since: dict[str, float]
    warned_since: dict[str, float]  # name of a warning's health check → when it began to stop a heartbeat
    reported_down: list[str]  # URLs whose outage needs no further `down` message to Uptime Kuma
    record: Record | None
    others: dict[str, Record]
    shared: float  # when health records were last exchanged with the other nodes
    not_shared: str  # why health records cannot be exchanged; empty if they can
    mutes: object  # the entries of monitoring_muted_warnings that this node has


def read(file: Path) -> HeartbeatReport:
    """Read the report. Use defaults for missing fields, or for all if it is damaged."""
    defaults = HeartbeatReport(
        time=0,
        called=None,
        problems=[],
        refused=[],
        known_urls=[],
        silent_since={},
        warned_since={},
        reported_down=[],
        record=None,
        others={},
        shared=0,
        not_shared="",
        mutes=[],
    )
    return shapes.parse_or_none(HeartbeatReport, {**defaults, **files.read_or_empty(file)}) or defaults
