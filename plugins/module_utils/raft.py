"""The type for a Raft peer, and limits for elections and lag. Uses only the standard library, because it runs on nodes."""

from __future__ import annotations

from dataclasses import dataclass

ELECTION = 60.0  # seconds that an election may take on a busy host; 2 to 3 s are usual
# Seconds until the elected node serves. It first loads all entities, and calls itself a standby meanwhile.
# See docs/measurements.md#capacity.
TAKEOVER = 300.0
NO_ACTIVE_NODE = "no node is active. An election is in progress, or the elected node is loading its data."
# Log entries that a member may be behind and still count as caught up: on a busy cluster the difference is never zero.
BEHIND = 200


@dataclass(frozen=True)
class Peer:
    """A server in Raft's configuration.

    Attributes:
        name: its Raft node id.
        voter: it is a voter.
        healthy: autopilot considers it healthy.
        leader: it is the active node.
        index: index of its last known Raft entry.
        answers: its own API reports that it is active or standby, whatever autopilot reports.
    """

    name: str
    voter: bool = True
    healthy: bool = True
    leader: bool = False
    index: int = 0
    answers: bool = False
