"""Waits until the cluster is healthy enough to restart the next node."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ..client.api import Api
from ..client.nodes import NodeState, applied_indexes, observe_nodes
from ..client.server import Server
from ..client.session import ActiveNode
from ..raft import BEHIND, Peer
from ..waiting import Wait

AUTOPILOT = "sys/storage/raft/autopilot/state"
_PAUSE = 0.2


@dataclass(frozen=True)
class ClusterHealth:
    """The state of the cluster at the end of the wait.

    Attributes:
        leader: name of the active node; empty if there is none.
        problems: sentences; empty if the next node may be restarted.
    """

    leader: str
    problems: Sequence[str]


def wait_until_healthy(
    options: Mapping[str, Any], apis: list[Api], versions: Mapping[str, str], patience: float, *, tolerance: int = 1
) -> ClusterHealth:
    """Wait until the cluster has no problems.

    Args:
        options: the operation's options; see `session.as_operator`.
        apis: APIs of all members.
        versions: node → version that it must run.
        patience: seconds to wait at most; one minute at most for a node that is sealed or does not answer.
        tolerance: number of members that the cluster must be able to lose.

    Raises:
        ReconcileError: there is no login, or it was refused.
    """
    wait, required = Wait(patience), 0
    with ActiveNode(options) as active:
        while True:
            states = observe_nodes(apis)
            autopilot = active.read(apis, states, _autopilot)
            if autopilot is not None:
                indexes = applied_indexes(apis, states)
                autopilot = autopilot.with_indexes(indexes)
                required = required or indexes.get(active.name, 0)
            problems = gate_problems(states, autopilot, versions, tolerance=tolerance, required_index=required)
            serving = all(each.role in ("active", "standby") for each in states)
            missing = str(active.refusal or " ".join(problems))
            if not problems or active.login_expired or wait.is_over(missing, possible=serving):
                if problems and active.refusal is not None:
                    raise active.refusal
                return ClusterHealth(active.name, problems)
            time.sleep(_PAUSE)


def _autopilot(server: Server) -> AutopilotState:
    return AutopilotState.from_answer(server.read(AUTOPILOT) or {})


@dataclass(frozen=True)
class AutopilotState:
    """The state of the cluster, as autopilot reports it.

    Attributes:
        tolerance: number of voters that may fail without a loss of the quorum.
        peers: the members, by Raft node id.
    """

    tolerance: int
    peers: Mapping[str, Peer]

    @classmethod
    def from_answer(cls, state: Mapping[str, object]) -> AutopilotState:
        """Read the answer of sys/storage/raft/autopilot/state.

        Raises:
            KeyError, TypeError, ValueError: the answer has another format.
        """
        servers = state["servers"]
        if not isinstance(servers, Mapping):
            raise TypeError("autopilot's servers are no object")
        return cls(
            int(str(state["failure_tolerance"])),
            {
                name: Peer(
                    name,
                    healthy=bool(each["healthy"]),
                    voter=each["status"] in ("leader", "voter"),
                    index=int(each["last_index"]),
                )
                for name, each in servers.items()
            },
        )

    def with_indexes(self, indexes: Mapping[str, int]) -> AutopilotState:
        """Return the same state with the indexes that the nodes themselves report, which are newer."""
        peers = {name: replace(peer, index=indexes.get(name, peer.index)) for name, peer in self.peers.items()}
        return replace(self, peers=peers)


def gate_problems(
    states: Sequence[NodeState],
    autopilot: AutopilotState | None,
    versions: Mapping[str, str],
    *,
    tolerance: int = 1,
    required_index: int = 0,
) -> list[str]:
    """Return why the next node may not be restarted yet.

    Args:
        states: states of all members of the inventory.
        autopilot: None if no active node could be asked.
        versions: node → version that it must run, for the nodes that have been restarted.
        tolerance: number of members that the cluster must be able to lose: 1 before a restart, 0 if nothing restarts.
        required_index: the active node's Raft index when the wait began, which every member must reach. Autopilot reports a
            standby as healthy while it sends heartbeats, even if the active node cannot connect to it.

    Returns:
        Sentences; empty if it may.
    """
    nodes = {node.name: node for node in states}
    problems = [f"{name} is {node.role}." for name, node in nodes.items() if node.role not in ("active", "standby")]
    for name, wanted in versions.items():
        status = nodes[name].status
        if status and status.version not in ("", wanted):
            problems.append(f"{name} runs {status.version} and should run {wanted}.")
    if autopilot is None:
        return [*problems, "No active node reports the state of Raft."]
    newest_index = max((peer.index for peer in autopilot.peers.values()), default=0)
    for name in nodes:
        peer = autopilot.peers.get(name)
        if peer is None:
            problems.append(f"{name} is not a member of Raft.")
        elif not peer.healthy:
            problems.append(f"Autopilot reports {name} as unhealthy.")
        elif not peer.voter:
            problems.append(f"{name} is not a voter yet.")
        elif newest_index - peer.index > BEHIND or peer.index < required_index:
            problems.append(f"{name} is at Raft entry {peer.index} of {newest_index}.")
    problems += [f"{name} is a member of Raft but not in the inventory." for name in autopilot.peers if name not in nodes]
    if not problems and autopilot.tolerance < tolerance:
        problems.append(
            f"The cluster has {len(nodes)} members and survives the loss of {autopilot.tolerance}. A restart would be an "
            "outage."
        )
    return problems
