"""Finding the active node, and the Raft indexes that the nodes report."""

from dataclasses import dataclass
from types import SimpleNamespace
from typing import Any, ClassVar

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import NoLeaderError, UnknownLeaderError, UnreachableError
from ansible_collections.egi.secrets.plugins.plugin_utils.api import nodes
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import NodeState, active_node, applied_indexes
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Node


@dataclass
class Busy:
    """A node that has caught up, in a cluster that commits ten entries between two requests."""

    committed: ClassVar[list[int]] = [1000]
    node: Node

    def raft_index(self) -> int:
        if self.node.name == "silent":
            raise UnreachableError("silent", "it did not answer")
        self.committed[0] += 10
        return self.committed[0]


def test_active_node_is_read_first_and_unreachable_nodes_are_skipped() -> None:
    roles = {"a": "standby", "b": "active", "c": "standby", "d": "sealed", "silent": "standby"}
    apis: Any = [Busy(Node(name, f"https://{name}:8200")) for name in roles]
    found = applied_indexes(apis, [NodeState(name, role, None) for name, role in roles.items()])
    assert set(found) == {"a", "b", "c"}
    assert found["b"] < min(found["a"], found["c"])


class Member:
    """The API of a member that becomes active at the n-th request for its health."""

    def __init__(self, active_from: int, before: str = "standby", follows: str = "") -> None:
        self.node = Node("a", "https://a:8200")
        self.leader_address = lambda: follows
        self.asked = 0
        self._active_from = active_from
        self._before = before

    def health(self) -> Any:
        self.asked += 1
        return SimpleNamespace(role="active" if self.asked >= self._active_from else self._before)


@pytest.mark.parametrize("patience", [0.0, 15.0])
def test_the_end_of_an_election_is_awaited(monkeypatch: pytest.MonkeyPatch, patience: float) -> None:
    monkeypatch.setattr(nodes, "_PAUSE", 0.0)
    members: Any = [Member(active_from=99), Member(active_from=3)]
    assert active_node(members, patience)[0] is members[1]


def test_a_sealed_majority_fails_without_waiting_for_an_election() -> None:
    members: Any = [Member(active_from=2), *(Member(active_from=2, before="sealed") for _ in range(2))]
    with pytest.raises(NoLeaderError, match="no active node"):
        active_node(members, patience=0.0)
    assert [member.asked for member in members] == [1, 1, 1]


def test_a_takeover_of_four_minutes_is_awaited(clock):
    members: Any = [Member(99, follows="https://a:8300"), Member(25, follows="https://a:8300")]
    assert (active_node(members)[0], clock.now) == (members[1], 240)


def test_an_unsealed_majority_is_not_told_to_unseal(clock):
    members: Any = [Member(99), Member(99)]
    with pytest.raises(NoLeaderError, match="although a majority is unsealed"):
        active_node(members)


def test_an_active_node_that_is_not_in_the_inventory_is_named_after_the_time_of_an_election(clock):
    members: Any = [Member(99, follows="https://new:8200"), Member(99)]
    with pytest.raises(UnknownLeaderError, match=r"https://new:8200 is not in the inventory.*git pull"):
        active_node(members)
    assert clock.now == 60
