"""The health gate, which decides whether the next node may be restarted.

It uses the Raft indexes that the nodes report. Autopilot's indexes are stale, so a busy cluster would always seem to lag.

The nodes' own Raft indexes count: those of autopilot are old, and a busy cluster would never seem to have caught up.
"""

from dataclasses import replace
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.raft import BEHIND, Peer
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import SealStatus
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import NodeState
from ansible_collections.egi.secrets.plugins.plugin_utils.api.operator_login import Login
from ansible_collections.egi.secrets.plugins.plugin_utils.api.session import ActiveNode
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import health, membership, membership_server, standbys
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.health import AutopilotState, gate_problems
from testkit.messages import Mentions


def node(name: str, role: str = "standby", version: str = "2.7.2") -> NodeState:
    return NodeState(name, role, SealStatus(True, role == "sealed", 2, 3, 0, "", "", version))


NODES = [node("a", "active"), node("b"), node("c", version="2.7.1")]
HEALTHY = AutopilotState(1, {name: Peer(name, healthy=True, voter=True, index=5000) for name in "abc"})
AUTOPILOT_INDEXES = {"a": 50_000, "b": 49_000, "c": 49_500}  # indexes in autopilot's report
NODE_INDEXES = {"a": 50_100, "b": 50_101, "c": 50_102}  # indexes reported by the nodes


@pytest.mark.parametrize(("indexes", "passed"), [(NODE_INDEXES, True), ({}, False), ({"a": 50_100, "b": 50_101}, False)])
def test_the_health_gate_uses_the_raft_indexes_that_nodes_report(
    monkeypatch: pytest.MonkeyPatch, indexes: Any, passed: bool
) -> None:
    autopilot = AutopilotState(
        1, {name: Peer(name, healthy=True, voter=True, index=at) for name, at in AUTOPILOT_INDEXES.items()}
    )
    monkeypatch.setattr(health, "observe_nodes", lambda _: NODES)
    monkeypatch.setattr(ActiveNode, "read", lambda *_: (autopilot, standbys.Standbys(indexes=indexes)))
    assert (health.wait_until_healthy(Login(), [], {}, 0.0).problems == []) is passed


def test_membership_changes_use_the_raft_indexes_that_nodes_report(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(membership_server, "observe_nodes", lambda _: NODES)
    monkeypatch.setattr(membership_server, "applied_indexes", lambda *_: NODE_INDEXES)
    active: Any = ActiveNode(Login())
    monkeypatch.setattr(active, "read", lambda *_: [Peer(name, index=at) for name, at in AUTOPILOT_INDEXES.items()])
    _, peers = membership_server._read(membership_server.Inputs(Login(), [], [], membership.Request()), active)
    assert {peer.name: peer.index for peer in peers or ()} == NODE_INDEXES


def test_problems_of_an_absent_member_are_ignored() -> None:
    states = [*NODES[:2], NodeState("c", "unreachable", None)]
    autopilot = AutopilotState(0, {**HEALTHY.peers, "c": Peer("c", healthy=False)})
    assert gate_problems(states, autopilot, {"c": "2.7.2"}, tolerance=0, absent=["c"]) == []
    assert "A restart would cause an outage" in gate_problems(states, autopilot, {}, absent=["c"])[0]


def test_a_healthy_cluster_has_no_problems() -> None:
    assert gate_problems(NODES, HEALTHY, {"a": "2.7.2", "b": "2.7.2"}) == []


@pytest.mark.parametrize(
    ("peer", "expected"),
    [
        (Peer("c", healthy=False, voter=True, index=5000), "Autopilot reports c as unhealthy"),
        (Peer("c", healthy=True, voter=False, index=5000), "c is not a voter yet"),
        (Peer("c", healthy=True, voter=True, index=5000 - BEHIND - 1), "c is at Raft entry 4799 of 5000"),
        (None, "c is not a member of Raft"),
    ],
)
def test_an_unhealthy_member_blocks_the_next_restart(peer: Peer | None, expected: str) -> None:
    peers = {name: each for name, each in {**HEALTHY.peers, "c": peer}.items() if each}

    assert expected in " ".join(gate_problems(NODES, AutopilotState(1, peers), {}))


def test_other_problems_block_the_next_restart() -> None:
    assert gate_problems([*NODES[:2], node("c", "sealed")], HEALTHY, {}) == ["c is sealed."]
    assert gate_problems(NODES, None, {}) == [Mentions("No active node")]
    assert gate_problems(NODES, replace(HEALTHY, tolerance=0), {}) == [Mentions("3 members", "loss of 0")]
    assert gate_problems(NODES, replace(HEALTHY, tolerance=0), {}, tolerance=0) == [], "nothing is restarted"
    assert gate_problems(NODES, HEALTHY, {"c": "2.7.2"}) == [Mentions("c runs 2.7.1", "2.7.2")]
    late = AutopilotState(1, {**HEALTHY.peers, "c": Peer("c", healthy=True, voter=True, index=1)})
    assert gate_problems(NODES, late.with_indexes({"a": 5000, "c": 4990}), {}) == [], "the node's own report is newer"
    unlisted = AutopilotState(1, {**HEALTHY.peers, "d": Peer("d", healthy=True, voter=True, index=5000)})
    assert gate_problems(NODES, unlisted, {}) == [Mentions("d is a member", "not in the inventory")]


def test_autopilot_response_is_parsed() -> None:
    state = {
        "failure_tolerance": 1,
        "servers": {
            "a": {"healthy": True, "status": "leader", "last_index": 7},
            "b": {"healthy": False, "status": "non-voter", "last_index": 3},
        },
    }

    assert AutopilotState.from_response(state) == AutopilotState(
        1, {"a": Peer("a", index=7), "b": Peer("b", voter=False, healthy=False, index=3)}
    )
    for odd in ({}, {"failure_tolerance": 1, "servers": []}):
        with pytest.raises((KeyError, TypeError)):
            AutopilotState.from_response(odd)
