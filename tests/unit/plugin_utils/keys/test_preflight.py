import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import SealStatus
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import NodeState
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.clock import Judgement
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.preflight import (
    Operator,
    check_membership,
    check_shares,
    clock_problem,
)
from testkit.messages import Mentions


def operators(*shares: int) -> list[Operator]:
    return [Operator(f"o{i}", f"o{i}.asc", count) for i, count in enumerate(shares)]


def state(name: str, role: str, cluster_id: str = "") -> NodeState:
    if role == "unreachable":
        return NodeState(name, role, None, f"{name} cannot be reached.")
    initialized = role != "uninitialised"
    sealed = role in ("sealed", "uninitialised")
    return NodeState(name, role, SealStatus(initialized, sealed, 2, 3, 0, "", cluster_id, "2.7.2"))


@pytest.mark.parametrize(
    ("shares", "threshold", "expected"),
    [
        ((), 1, "vault_cluster_operators is empty"),
        ((1, 1, 1), 4, "vault_cluster_threshold is 4, but vault_cluster_operators have only 3 shares"),
        ((1, 1, 1), 1, "one share alone would unseal"),
        ((1, 1, 1), 0, "one share alone would unseal"),
        ((2, 1), 2, "o0 alone could unseal"),
        ((0, 1, 1), 2, "o0 has 0 shares"),
    ],
)
def test_wrong_numbers_of_shares_are_refused(shares: tuple[int, ...], threshold: int, expected: str) -> None:
    assert expected in "\n".join(check_shares(operators(*shares), threshold))


@pytest.mark.parametrize(("shares", "threshold"), [((1,), 1), ((3,), 2), ((1, 1, 1), 2), ((2, 2, 1), 3)])
def test_valid_numbers_of_shares_are_accepted(shares: tuple[int, ...], threshold: int) -> None:
    assert check_shares(operators(*shares), threshold) == []


def test_an_operator_named_twice_is_refused() -> None:
    twice = [Operator("alice", "a.asc", 1), Operator("alice", "b.asc", 1), Operator("bob", "c.asc", 1)]
    assert "names alice 2 times" in check_shares(twice, 2)[0]


@given(shares=st.lists(st.integers(-1, 4), max_size=5), threshold=st.integers(-1, 8))
def test_accepted_share_counts_reach_the_threshold_and_require_several_operators(shares: list[int], threshold: int) -> None:
    if check_shares(operators(*shares), threshold) == []:
        assert 1 <= threshold <= sum(shares)
        assert all(count >= 1 for count in shares)
        assert len(shares) == 1 or max(shares) < threshold


def test_a_member_that_is_down_prevents_only_the_initialisation() -> None:
    failures, warnings = check_membership([state("n1", "uninitialised"), state("n2", "unreachable")])
    assert (len(failures), warnings) == (1, [])
    failures, warnings = check_membership([state("n1", "sealed"), state("n2", "unreachable")])
    assert (failures, len(warnings)) == ([], 1)


def test_nodes_of_two_clusters_are_listed() -> None:
    failures, _ = check_membership([state("n1", "active", "A"), state("n2", "active", "B"), state("n3", "standby", "A")])
    assert "belong to 2 clusters (n1 and n3 in A; n2 in B)" in failures[0]


def test_sealed_and_new_nodes_do_not_count_as_another_cluster() -> None:
    assert check_membership([state("n1", "active", "A"), state("n2", "sealed"), state("n3", "uninitialised")]) == ([], [])


def test_different_clocks_are_reported_with_the_remedy() -> None:
    message = clock_problem(Judgement("beyond", behind="n1", ahead="n2", apart=3.0), 1.0)
    assert message == Mentions("n2 is 3.0 s ahead", "n1")
    assert "timedatectl set-ntp true" in message
    assert clock_problem(Judgement("within"), 1.0) == ""
