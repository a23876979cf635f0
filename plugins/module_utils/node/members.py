"""Compares the members of the Raft cluster with the inventory.

Needs no token: each node reports its own state through its Unix socket. Raft's configuration can only be read with a token,
but the metrics of the active node's autopilot contain the same members.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import urlsplit

from ..common.quorum import failure_tolerance, is_majority
from .settings import Devices
from .takeover import Standby


@dataclass(frozen=True)
class Autopilot:
    """The health of the cluster according to the autopilot metrics of the active node.

    Attributes:
        healthy: every server is healthy.
        failure_tolerance: number of voters that may fail without a loss of the quorum.
        nodes: Raft node id → whether the server is healthy, of each server in Raft's configuration, voter or not.
    """

    healthy: bool
    failure_tolerance: int
    nodes: Mapping[str, bool] = field(default_factory=dict)


@dataclass(frozen=True)
class Member:
    """What a node reports about itself.

    Attributes:
        name: its Raft node id in the inventory.
        responds: the server responds on its Unix socket.
        initialized: it has the data of a cluster, or is configured to join one.
        sealed: it is sealed.
        active: it is the active node.
        cluster_id: None while it is sealed.
        leader: API address of the active node that it follows; None if it knows none.
        autopilot: None unless it is the active node.
        audit: the audit devices in its configuration; empty if they are not known.
        missing_key: the term of an encryption key that it reports as missing; 0 if it reports none.
    """

    name: str
    responds: bool
    initialized: bool
    sealed: bool
    active: bool
    cluster_id: str | None
    leader: str | None
    autopilot: Autopilot | None
    audit: Devices = field(default_factory=dict)
    missing_key: int = 0

    @classmethod
    def from_node_state(cls, name: str, state: Mapping[str, Any] | None) -> Member:
        """Read the result of the module node_state.

        Args:
            name: the node's Raft node id.
            state: the module's `state`; None if the host was not reached.
        """
        server = (state or {}).get("server") or {}
        health, leader, autopilot = (server.get(part) or {} for part in ("health", "leader", "autopilot"))
        return cls(
            name=name,
            responds=bool(health),
            initialized=bool(health.get("initialized")),
            sealed=bool(health.get("sealed", True)),
            active=bool(leader.get("is_self")),
            cluster_id=health.get("cluster_id") or None,
            leader=leader.get("leader_address") or None,
            autopilot=Autopilot(**autopilot) if autopilot else None,
            audit=((state or {}).get("settings") or {}).get("audit", {}),
            missing_key=server.get("missing_key") or 0,
        )


def voter_problems(autopilot: Autopilot, expected: Sequence[str], reported: Collection[str] = ()) -> list[str]:
    """Check that Raft's configuration has exactly the expected members, and that all of them are healthy voters.

    A cluster of n healthy voters survives the loss of (n - 1) // 2. If n is odd and one of the servers does not vote, it
    survives fewer. If n is even, the metrics do not show a single server that does not vote.

    Args:
        autopilot: metrics of the active node.
        expected: Raft node ids in the inventory.
        reported: expected members whose problem is reported elsewhere.

    Returns:
        Messages; empty if there is no problem.
    """
    problems = []
    unlisted = sorted(set(autopilot.nodes) - set(expected))
    missing = sorted(set(expected) - set(autopilot.nodes))
    if unlisted:
        problems.append(
            f"These members of Raft are not in the inventory's group vault: {', '.join(unlisted)}. Add them to the group, "
            "or remove them with egi.secrets.operate.replace_site."
        )
    if not_joined := [name for name in missing if name not in reported]:
        problems.append(
            f"These hosts of the inventory's group vault are not members of Raft: {', '.join(not_joined)}. They have not "
            "joined yet and keep trying (retry_join). Check their journal for the reason."
        )
    unhealthy = sorted(name for name, healthy in autopilot.nodes.items() if not healthy)
    if not_reported := [name for name in unhealthy if name not in reported]:
        problems.append(
            f"Autopilot reports these members as unhealthy: {', '.join(not_reported)}. Check their journal and clock. If it "
            "is all members except the active node, check the cluster port of the active node "
            "(egi.secrets.operate.show_status)."
        )
    tolerance = failure_tolerance(len(expected), len(expected))
    if not problems and not missing and not unhealthy and autopilot.failure_tolerance != tolerance:
        problems.append(
            f"The cluster survives the loss of {autopilot.failure_tolerance} members. With {len(expected)} voters it would "
            f"survive the loss of {tolerance}. Autopilot makes a new member a voter after ten stable seconds."
        )
    return problems


def member_problems(members: Sequence[Member], expected: Sequence[str], unsealed: Collection[str] = ()) -> list[str]:
    """Check that the nodes are unsealed and form one cluster of exactly the expected members. A minority may be absent.

    Args:
        members: reports of the nodes that were reached.
        expected: Raft node ids in the inventory.
        unsealed: the nodes whose API reports that they are unsealed. They count for the majority even without a report.

    Returns:
        Messages; empty if there is no problem.
    """
    problems = []
    absent = sorted(set(expected) - {member.name for member in members})
    down = [name for name in absent if name not in unsealed]
    if not is_majority(len(expected) - len(down), len(expected)):
        problems.append(f"These hosts were not reached, and the others are not a majority: {', '.join(down)}.")
    for member in members:
        if not member.responds:
            problems.append(f"The server on {member.name} does not respond on its Unix socket. Check its journal.")
        elif not member.initialized:
            problems.append(f"{member.name} has not joined the cluster yet. It joins when another node is unsealed.")
        elif member.sealed:
            problems.append(f"{member.name} is sealed. Unseal it with egi.secrets.operate.unseal.")
        # Report a missing encryption key only if all members are reachable. The repair is a restart, which needs them all,
        # and deployments must not be blocked in the meantime.
        elif not absent and (obstacle := Standby(member.name, missing_key=member.missing_key).obstacle):
            problems.append(str(obstacle))
    reported = [*absent, *(member.name for member in members if member.missing_key)]
    # If all reachable nodes know a leader, do not report a missing active node: it may be a host that SSH cannot reach.
    active_is_absent = bool(absent) and all(member.leader for member in members)
    return problems + cluster_problems(members, expected, all_unsealed=not (problems or active_is_absent), reported=reported)


def cluster_problems(
    members: Sequence[Member], expected: Sequence[str], *, all_unsealed: bool, reported: Collection[str] = ()
) -> list[str]:
    """Check that the responding nodes form one cluster of exactly the expected members.

    Args:
        members: reports of the nodes that were reached.
        expected: Raft node ids in the inventory.
        all_unsealed: every expected member responds and is unsealed. If not, a missing active node is not reported.
        reported: expected members whose problem is reported elsewhere.

    Returns:
        Messages; empty if there is no problem.
    """
    problems = []
    clusters = {member.cluster_id for member in members if member.cluster_id}
    if len(clusters) > 1:
        ids = ", ".join(f"{member.name} is in {member.cluster_id}" for member in members if member.cluster_id)
        problems.append(f"The nodes are in {len(clusters)} different clusters: {ids}.")
    active = [member for member in members if member.active]
    if len(active) > 1:
        names = ", ".join(member.name for member in active)
        problems.append(
            f"Several nodes report that they are active: {names}. Run this again in a few seconds. "
            "If it persists, there are two clusters: unseal nothing, and see docs/runbooks/recover-quorum.md#two-clusters."
        )
    elif active:
        autopilot = active[0].autopilot
        if autopilot is None:
            problems.append(f"The autopilot of the active node {active[0].name} has not reported yet.")
        else:
            problems += voter_problems(autopilot, expected, reported)
    elif all_unsealed and not problems:
        problems.append("No node is active, although all are unsealed. An election is in progress, or there is no quorum.")
    return problems


def standby_problems(members: Sequence[Member], *, all_unsealed: bool) -> list[str]:
    """Return which unsealed standbys do not follow the active node. During an election this is normal for a second.

    Args:
        members: unsealed nodes.
        all_unsealed: every expected member is among them. Then `cluster_problems` reports a missing active node.

    Returns:
        Messages; empty if there is no problem.
    """
    active = [member for member in members if member.active]
    standbys = [member for member in members if not member.active]
    advice = "Run this again in a few seconds. If it persists, check their journal and the cluster port."
    problems = []
    without_leader = [member.name for member in standbys if member.leader is None]
    if without_leader and (active or not all_unsealed):
        problems.append(
            f"These nodes know no active node: {', '.join(without_leader)}. There is no quorum, an election is in progress, "
            f"or they are cut off from the others. {advice}"
        )
    if len(active) == 1 and (leader := active[0].leader):
        others = [f"{standby.name} ({standby.leader})" for standby in standbys if standby.leader not in (None, leader)]
        if others:
            problems.append(f"{active[0].name} is active, but these nodes follow another one: {', '.join(others)}. {advice}")
    return problems


def raft_member_ids(members: Sequence[Member]) -> set[str]:
    """Return the members of Raft; empty if there is no active node, which alone knows them."""
    return {name for member in members if member.active and member.autopilot for name in member.autopilot.nodes}


def members_without_data(members: Sequence[Member], empty: Sequence[str]) -> list[str]:
    """Return the members of Raft whose disk is empty.

    Args:
        members: reports of the nodes that were reached.
        empty: names of the nodes without Raft data on their disk.

    Returns:
        Raft node ids; empty if there is no active node, which alone knows the members.
    """
    return [name for name in empty if name in raft_member_ids(members)]


def join_objections(
    members: Sequence[Member], has_data: Mapping[str, bool | None], uninitialised: Collection[str]
) -> dict[str, str]:
    """Return the nodes that must not join because they may still be voters, each with the reason and the remedy.

    This covers what `members_without_data` cannot see: an active node or a disk that was not read.

    Args:
        members: reports of the nodes.
        has_data: each node → whether its disk has Raft data; None if it was not read.
        uninitialised: the nodes whose API reports that they have no data.
    """
    if voters := raft_member_ids(members):
        return {
            name: f"It is a member of Raft, but has no Raft data. Make it reachable by SSH, and check that its filesystem "
            f"is mounted. If the data is lost, run egi.secrets.operate.replace_site -e remove={name}."
            for name, known in has_data.items()
            if known is None and name in voters
        }
    # If only one node has data and becomes active, it is the only voter, as in a new or a restored cluster.
    may_have_data = {name for name, known in has_data.items() if known is not False} - set(uninitialised)
    return {
        name: "It has no Raft data, and only the active node knows whether it is still a member of Raft. Make sure that SSH "
        "reaches the active node, and run this playbook again."
        for name, known in has_data.items()
        if not known and len(may_have_data - {name}) > 1
    }


def waits_to_join(state: Mapping[str, Any] | None) -> bool:
    """Return whether a server is completely installed, and a playbook keeps it stopped until it can join.

    Anybody who reaches a server without data can initialise it, until an active node has answered its request to join.

    Args:
        state: the result of the module node_state; None if it was not read.
    """
    if not state or state.get("has_raft_data") is not False or state.get("damage"):
        return False
    is_installed = all(
        state.get("tls_files") or [None]
    )  # a deployment writes them last, and the wipe of a host removes them
    return is_installed and not (state["running"] or state["starts_at_boot"])


def removed_members(members: Sequence[Member], with_data: Sequence[str]) -> list[str]:
    """Return the nodes that have Raft data on their disk but are not members, according to the active node's autopilot.

    A removed node cannot join with its old data. A node that has just joined appears in the metrics within a minute.

    Args:
        members: reports of the nodes that were reached.
        with_data: names of the nodes with Raft data on their disk.

    Returns:
        Raft node ids; empty if there is no active node.
    """
    member_lists = [
        member.autopilot.nodes for member in members if member.active and member.autopilot and member.autopilot.nodes
    ]
    return [name for name in with_data if member_lists and not any(name in nodes for nodes in member_lists)]


def unlisted_members(members: Sequence[Member], expected: Mapping[str, str]) -> list[str]:
    """Return the running members of Raft that are not in the inventory.

    Args:
        members: reports of the nodes in the inventory.
        expected: Raft node id → API address of the nodes in the inventory.

    Returns:
        Raft node ids. If the active node itself is missing in the inventory: its API address, because the standbys know
        nothing else of it. A removed member stays in the metrics for another minute (`prometheus_retention_time`).
    """
    nodes = {name for member in members if member.active and member.autopilot
             for name, healthy in member.autopilot.nodes.items() if healthy}  # fmt: skip
    if nodes:
        return sorted(nodes - set(expected))
    if not all(member.responds for member in members):
        return unknown_leaders(members, expected.values())
    leaders = {member.leader for member in members if member.leader and not any(other.active for other in members)}
    return sorted(leaders - set(expected.values()))


def unknown_leaders(members: Sequence[Member], addresses: Collection[str]) -> list[str]:
    """Return the API addresses that the standbys follow, if none of them belongs to a host of the inventory.

    Ports are not compared, because a node announces its old port until it is restarted.

    Args:
        members: reports of some nodes.
        addresses: API addresses of all nodes in the inventory.
    """
    leaders = {member.leader for member in members if member.leader}
    hosts = {urlsplit(address).hostname for address in addresses}
    is_known = any(member.active for member in members) or any(urlsplit(leader).hostname in hosts for leader in leaders)
    return [] if is_known else sorted(leaders)


def is_settled(member: Member, expected: Sequence[str], absent: Collection[str] = ()) -> bool:
    """Return whether a node has reached a stable state, so that further waiting is pointless.

    Args:
        member: the node's report.
        expected: Raft node ids in the inventory.
        absent: expected members that need not be healthy.

    Returns:
        True for a standby that knows the active node, for an active node with the expected voters, and for a sealed node.
    """
    if not member.responds:
        return False
    if member.sealed:
        return True
    if not member.active:
        return member.leader is not None
    return member.autopilot is not None and not voter_problems(member.autopilot, expected, absent)
