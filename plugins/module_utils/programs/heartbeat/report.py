"""The file in which the heartbeat keeps its result, and the state for its next run."""

from __future__ import annotations

from pathlib import Path
from typing import TypedDict

from ...common import files, shapes
from .routing import Record


class HeartbeatReport(TypedDict):
    """The last run. Times are in seconds since the epoch. A URL is stored as a hash, because it is secret."""

    time: float
    called: float | None  # the last successful call of this node's URL
    problems: list[str]  # why this node withholds its heartbeat
    refused: list[str]
    known_urls: list[str]  # URLs that were called at least once
    silent_since: dict[str, float]
    reported_down: list[str]  # silent URLs for which Uptime Kuma needs no further `down`
    record: Record | None
    others: dict[str, Record]
    shared: float  # the last successful exchange of records
    not_shared: str  # why the exchange fails
    mutes: object  # the entries of monitoring_muted_warnings that this node has


def read(file: Path) -> HeartbeatReport:
    """Return the report, with defaults for what an earlier release did not write. A damaged one counts as missing."""
    defaults = HeartbeatReport(
        time=0,
        called=None,
        problems=[],
        refused=[],
        known_urls=[],
        silent_since={},
        reported_down=[],
        record=None,
        others={},
        shared=0,
        not_shared="",
        mutes=[],
    )
    return shapes.parse_or_none(HeartbeatReport, {**defaults, **files.read_or_empty(file)}) or defaults
