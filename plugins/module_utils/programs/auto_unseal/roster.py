"""Tracks the Raft members, to detect a node that was removed with `raft remove-peer` but is still in the inventory.

Only the active node can list the members without a token, from its metrics. It writes the list to a file, which gate.py uses
to tell each other node whether it is still a member.

So a removed node that was down still unseals itself if no node is active, or within 10 s after a restart of tang on the
active node. And a new member that restarts before it is listed, while the quorum is lost, can treat itself as removed.
"""

from __future__ import annotations

import json
import time

from ...common import files
from . import server
from .errors import DamagedError
from .settings import Settings

_MAX_AGE = 30.0  # seconds; an older member list is ignored, because another node may have become active


def write(settings: Settings) -> None:
    """Write the list of Raft members to a file, if this node is active."""
    if members := server.raft_members(settings.socket):
        files.write(settings.state / "raft.json", json.dumps({"time": time.time(), "members": members}), 0o644)


def is_member(settings: Settings, member: str, uptime: float) -> bool | None:
    """Return whether a node is in the Raft cluster; None if unknown, because this node is not active.

    A new member can take 25 s to appear in the list.

    Args:
        settings: the settings of this node.
        member: a Raft node id.
        uptime: the seconds since the caller started. An older list may be from before a reboot, so it does not count.

    Raises:
        DamagedError: the list is damaged, and is too recent to be ignored.
    """

    def is_recent(written: float) -> bool:
        return -_MAX_AGE < time.time() - written < min(_MAX_AGE, uptime)

    file = settings.state / "raft.json"
    try:
        roster = files.read_json(file, DamagedError, time=float, members=list[object])
    except DamagedError:
        if is_recent(file.stat().st_mtime):
            raise
        return None
    return member in roster["members"] if roster and is_recent(roster["time"]) else None
