"""Waits until the cluster is healthy enough to restart the next node."""

import time
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial

from ...module_utils.common.quorum import failure_tolerance
from ...module_utils.node import takeover
from ...module_utils.raft import BEHIND, Peer
from ..api.api import Api
from ..api.nodes import NodeState, observe_nodes
from ..api.operator_login import Login
from ..api.server import Server
from ..api.session import ActiveNode
from ..waiting import Wait
from . import standbys

AUTOPILOT = "sys/storage/raft/autopilot/state"
_PAUSE = 0.2


@dataclass(frozen=True)
class ClusterHealth:
    """The state of the cluster at the end of the wait.

    Attributes:
        leader: name of the active node; empty if there is none.
        problems: messages; empty if the next node may be restarted.
    """

    leader: str
    problems: Sequence[str]


def wait_until_healthy(
    login: Login,
    apis: list[Api],
    versions: Mapping[str, str],
    patience: float,
    *,
    tolerance: int = 1,
    absent: Collection[str] = (),
    restart: str = "",
    hosts: Sequence[standbys.HostFacts] = (),
) -> ClusterHealth:
    """Wait until the cluster has no problems.

    Args:
        login: that of an operator.
        apis: APIs of all members.
        versions: node → version that it must run.
        patience: seconds to wait at most; one minute at most for a node that is sealed or does not respond.
        tolerance: number of members that the cluster must be able to lose.
        absent: nodes whose problems are ignored.
        restart: the node that is restarted next; empty if none is, or if it is not known.
        hosts: see `standbys.read`.

    Raises:
        ReconcileError: there is no login, or it was refused.
    """
    wait, required = Wait(patience), 0
    with ActiveNode(login) as active:
        while True:
            states = observe_nodes(apis)
            autopilot, found = active.read(apis, states, partial(_read, apis, states, hosts)) or (None, standbys.Standbys())
            if autopilot is not None:
                autopilot = autopilot.with_indexes(found.indexes).for_repair(found.unsealed, restart)
                required = required or found.indexes.get(active.name, 0)
            problems = gate_problems(
                states, autopilot, versions, tolerance=tolerance, required_index=required, absent=absent
            )
            if restart or problems:
                problems = _restart_problems(found, restart) + problems
            serving = all(each.role in ("active", "standby") for each in states if each.name not in absent)
            missing = str(active.refusal or " ".join(problems))
            if not problems or active.login_expired or wait.is_over(missing, possible=serving):
                if problems and active.refusal is not None:
                    raise active.refusal
                return ClusterHealth(active.name, problems)
            time.sleep(_PAUSE)


def _read(
    apis: list[Api], states: Sequence[NodeState], hosts: Sequence[standbys.HostFacts], server: Server
) -> tuple[AutopilotState, standbys.Standbys]:
    return AutopilotState.from_response(server.read(AUTOPILOT) or {}), standbys.read(server, apis, states, hosts)


def _restart_problems(found: standbys.Standbys, node: str) -> list[str]:
    if node in found.too_early:
        return [
            f"{node} has not caught up with the rotation of the encryption key, so a restart would not repair it yet. "
            "Run this again when it has."
        ]
    # If no node is named for a restart, report only standbys that lack the encryption key. That explains why autopilot
    # reports them as unhealthy.
    relevant = [each for each in found.unsealed if node or each.missing_key]
    return [str(each) for each in takeover.against_stop(relevant, node)]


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
    def from_response(cls, state: Mapping[str, object]) -> AutopilotState:
        """Read the response of sys/storage/raft/autopilot/state.

        Raises:
            KeyError, TypeError, ValueError: the response has another format.
        """
        servers = state["servers"]
        if not isinstance(servers, Mapping):
            raise TypeError("autopilot's server list is not a JSON object")
        return cls(
            int(str(state["failure_tolerance"])),
            {
                name: Peer(
                    name,
                    healthy=bool(server["healthy"]),
                    voter=server["status"] in ("leader", "voter"),
                    index=int(server["last_index"]),
                )
                for name, server in servers.items()
            },
        )

    def with_indexes(self, indexes: Mapping[str, int]) -> AutopilotState:
        """Return a copy with the Raft indexes that the nodes report directly, which are more recent than autopilot's."""
        peers = {name: replace(peer, index=indexes.get(name, peer.index)) for name, peer in self.peers.items()}
        return replace(self, peers=peers)

    def for_repair(self, unsealed: Sequence[takeover.Standby], node: str) -> AutopilotState:
        """Return the state, adjusted so that a standby that cannot become active may be restarted to repair it.

        If `node` is not such a standby, the state is unchanged. Otherwise `node` counts as healthy, and so does every
        standby that lacks the encryption key. Those send autopilot no heartbeats, but still vote and store entries. Without
        this adjustment, two of them would block each other's restart.
        """
        if not any(each.name == node and each.obstacle for each in unsealed):
            return self
        excused = {node, *(each.name for each in unsealed if each.missing_key)}
        newest = max((peer.index for peer in self.peers.values()), default=0)
        peers = {
            name: replace(peer, healthy=True, index=newest) if name in excused else peer for name, peer in self.peers.items()
        }
        voters = [peer for peer in peers.values() if peer.voter]
        return AutopilotState(max(0, failure_tolerance(sum(peer.healthy for peer in voters), len(voters))), peers)


def gate_problems(
    states: Sequence[NodeState],
    autopilot: AutopilotState | None,
    versions: Mapping[str, str],
    *,
    tolerance: int = 1,
    required_index: int = 0,
    absent: Collection[str] = (),
) -> list[str]:
    """Return why the next node may not be restarted yet.

    Args:
        states: states of all members of the inventory.
        autopilot: None if no active node could be asked.
        versions: node → version that it must run, for the nodes that have been restarted.
        tolerance: number of members that the cluster must be able to lose: 1 before a restart, 0 if nothing restarts.
        required_index: the active node's Raft index when the wait began, which every member must reach. Autopilot reports a
            standby as healthy while it sends heartbeats, even if the active node cannot connect to it.
        absent: nodes whose problems are ignored.

    Returns:
        Messages; empty if the next node may be restarted.
    """
    nodes = {node.name: node for node in states if node.name not in absent}
    problems = [f"{name} is {node.role}." for name, node in nodes.items() if node.role not in ("active", "standby")]
    for name, wanted in versions.items():
        status = nodes[name].status if name not in absent else None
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
    problems += [
        f"{name} is a member of Raft but not in the inventory." for name in autopilot.peers if name not in (*nodes, *absent)
    ]
    if not problems and autopilot.tolerance < tolerance:
        problems.append(
            f"The cluster has {len(states)} members and survives the loss of {autopilot.tolerance}. A restart would cause "
            "an outage."
        )
    return problems
