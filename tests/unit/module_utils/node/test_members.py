"""The members of the cluster, compared with the inventory."""

from dataclasses import replace
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.module_utils.node.member_state import wait_until_settled
from ansible_collections.egi.secrets.plugins.module_utils.node.members import (
    Autopilot,
    Member,
    is_settled,
    member_problems,
    members_without_data,
    removed_members,
    standby_problems,
    unlisted_members,
    voter_problems,
)

EXPECTED = ["vault-ifca", "vault-iisas", "vault-infn"]
ADDRESSES = {"vault-iisas": "https://a:8200", "vault-infn": "https://b:8200", "vault-ifca": "https://c:8200"}
GOOD = Autopilot(healthy=True, failure_tolerance=1, nodes=dict.fromkeys(EXPECTED, True))
STANDBY = Member(
    name="vault-infn", responds=True, initialized=True, sealed=False, active=False, cluster_id="c", leader="https://a:8200",
    autopilot=None,
)  # fmt: skip
ACTIVE = replace(STANDBY, name="vault-iisas", active=True, autopilot=GOOD)
CLUSTER = [ACTIVE, STANDBY, replace(STANDBY, name="vault-ifca")]


def test_a_cluster_with_three_voters_has_no_problems() -> None:
    assert member_problems(CLUSTER, EXPECTED) == []


@pytest.mark.parametrize(
    ("wrong", "word"),
    [
        (replace(GOOD, failure_tolerance=0), "survives"),
        (replace(GOOD, nodes={**GOOD.nodes, "vault-lip": True}), "vault-lip"),
        (replace(GOOD, nodes={"vault-iisas": True, "vault-infn": True}, failure_tolerance=0), "vault-ifca"),
        (replace(GOOD, nodes={**GOOD.nodes, "vault-infn": False}), "unhealthy"),
    ],
)
def test_each_problem_is_reported(wrong: Autopilot, word: str) -> None:
    problems = member_problems([replace(ACTIVE, autopilot=wrong), *CLUSTER[1:]], EXPECTED)
    assert any(word in problem for problem in problems)
    assert not is_settled(replace(ACTIVE, autopilot=wrong), EXPECTED)


@pytest.mark.parametrize(
    ("member", "word"),
    [
        (replace(STANDBY, responds=False), "does not respond"),
        (replace(STANDBY, initialized=False), "not joined"),
        (replace(STANDBY, sealed=True), "sealed"),
        (replace(STANDBY, cluster_id="other"), "different clusters"),
        (replace(STANDBY, active=True, autopilot=GOOD), "Several nodes"),
    ],
)
def test_the_node_with_a_problem_is_named(member: Member, word: str) -> None:
    problems = member_problems([ACTIVE, member, CLUSTER[2]], EXPECTED)
    assert any(word in problem and member.name in problem for problem in problems)


def test_an_unreachable_minority_of_members_is_tolerated() -> None:
    active = replace(ACTIVE, autopilot=Autopilot(False, 0, {name: name != "vault-ifca" for name in EXPECTED}))

    assert member_problems([active, CLUSTER[1]], EXPECTED) == []
    assert (is_settled(active, EXPECTED), is_settled(active, EXPECTED, ["vault-ifca"])) == (False, True)
    assert "vault-ifca" in member_problems(CLUSTER[:1], EXPECTED)[0]


def test_a_missing_encryption_key_stops_a_run_only_if_it_can_be_repaired() -> None:
    members = [ACTIVE, replace(CLUSTER[1], missing_key=2), CLUSTER[2]]

    assert "upgrade_cluster" in member_problems(members, EXPECTED)[0]
    assert member_problems(members[:2], EXPECTED) == []


def test_the_remaining_members_must_know_an_active_node() -> None:
    assert member_problems(CLUSTER[1:], EXPECTED) == []
    assert "No node is active" in member_problems([replace(each, leader=None) for each in CLUSTER[1:]], EXPECTED)[0]


def test_standbys_that_do_not_follow_the_leader_are_named() -> None:
    lost, other = replace(STANDBY, leader=None), replace(STANDBY, leader="https://c:8200")
    assert standby_problems(CLUSTER, all_unsealed=True) == []
    (problem,) = standby_problems([ACTIVE, lost, CLUSTER[2]], all_unsealed=True)
    assert "no active node: vault-infn." in problem
    assert "no active node: vault-infn." in standby_problems([lost], all_unsealed=False)[0]
    assert standby_problems([lost], all_unsealed=True) == [], "cluster_problems reports it"
    (problem,) = standby_problems([ACTIVE, other, CLUSTER[2]], all_unsealed=True)
    assert "follow another one: vault-infn (https://c:8200)" in problem


def test_no_leader_is_a_problem() -> None:
    assert "No node is active" in member_problems([replace(m, active=False) for m in CLUSTER], EXPECTED)[0]


@given(voters=st.sets(st.sampled_from(EXPECTED), min_size=1), healthy=st.sets(st.sampled_from(EXPECTED)))
def test_voter_check_passes_only_if_all_three_members_are_healthy_voters(voters: set[str], healthy: set[str]) -> None:
    # As autopilot calculates it: healthy voters minus the quorum.
    tolerance = max(0, len(voters & healthy) - (len(voters) // 2 + 1))
    autopilot = Autopilot(
        healthy=healthy == set(EXPECTED), failure_tolerance=tolerance, nodes={n: n in healthy for n in EXPECTED}
    )
    assert (voter_problems(autopilot, EXPECTED) == []) == (voters == set(EXPECTED) == healthy)


def test_only_members_with_an_empty_disk_are_reported() -> None:
    new = replace(STANDBY, name="vault-lip", responds=False)
    assert members_without_data([ACTIVE, STANDBY, new], ["vault-infn", "vault-lip"]) == ["vault-infn"]
    assert members_without_data([STANDBY, new], ["vault-infn"]) == [], "without an active node the members are unknown"


def test_removed_members_are_recognised() -> None:
    two = replace(ACTIVE, autopilot=replace(GOOD, nodes=dict.fromkeys(["vault-iisas", "vault-infn"], True)))
    assert removed_members([two, STANDBY], ["vault-iisas", "vault-infn", "vault-ifca"]) == ["vault-ifca"]
    assert removed_members([STANDBY], ["vault-ifca"]) == [], "without an active node the members are unknown"
    assert removed_members([replace(two, autopilot=replace(GOOD, nodes={}))], ["vault-ifca"]) == [], "no metrics yet"


def test_a_running_member_missing_in_the_inventory_is_reported() -> None:
    assert unlisted_members(CLUSTER, ADDRESSES) == []
    two = {name: ADDRESSES[name] for name in ("vault-iisas", "vault-infn")}
    assert unlisted_members([ACTIVE, STANDBY], two) == ["vault-ifca"]
    dead = replace(ACTIVE, autopilot=replace(GOOD, nodes={**GOOD.nodes, "vault-ifca": False}))
    assert unlisted_members([dead, STANDBY], two) == [], "only running members are reported"


def test_an_active_node_missing_in_the_inventory_is_reported() -> None:
    followers = [STANDBY, replace(STANDBY, name="vault-ifca")]
    two = {follower.name: ADDRESSES[follower.name] for follower in followers}
    assert unlisted_members(followers, two) == ["https://a:8200"]
    just = replace(STANDBY, name="vault-iisas", leader=None)
    assert unlisted_members([*followers, just], ADDRESSES) == [], "iisas has just stepped down, or is sealed"
    silent = replace(STANDBY, name="vault-iisas", responds=False)
    assert unlisted_members([*followers, silent], ADDRESSES) == [], "the node that does not answer may be the active one"
    assert unlisted_members([replace(follower, leader=None) for follower in followers], ADDRESSES) == [], (
        "there is no active node"
    )
    assert unlisted_members([replace(ACTIVE, autopilot=None), *followers], ADDRESSES) == [], "no autopilot report yet"


@pytest.mark.parametrize(("leader", "unlisted"), [("https://new:8200", True), ("https://a:443", False)])
def test_a_member_that_is_down_does_not_hide_an_unknown_active_node(leader: str, unlisted: bool) -> None:
    members = [replace(STANDBY, leader=leader), Member.from_node_state("vault-iisas", None)]
    assert unlisted_members(members, ADDRESSES) == [leader] * unlisted


def test_waiting_ends_for_a_node_state_that_will_not_change_by_itself() -> None:
    assert is_settled(replace(STANDBY, sealed=True), EXPECTED)
    assert not is_settled(replace(STANDBY, leader=None), EXPECTED)
    assert not is_settled(replace(STANDBY, responds=False), EXPECTED)
    assert not is_settled(replace(ACTIVE, autopilot=None), EXPECTED)


def test_waiting_for_a_settled_node_times_out(tmp_path: Path) -> None:
    seen = wait_until_settled(tmp_path / "no.sock", EXPECTED, timeout=0.3)
    assert not seen.settled
    assert seen.waited >= 0.3
    sealed = {"health": {"initialized": True, "sealed": True}}
    assert wait_until_settled(tmp_path, EXPECTED, timeout=60, read=lambda _: sealed).settled


def test_a_nodes_state_is_read() -> None:
    server = {
        "health": {"initialized": True, "sealed": False, "cluster_id": "c"},
        "leader": {"is_self": True, "leader_address": "https://a:8200"},
        "autopilot": {"healthy": True, "failure_tolerance": 1, "nodes": dict.fromkeys(EXPECTED, True)},
    }
    assert Member.from_node_state("vault-iisas", {"server": server}) == ACTIVE


@pytest.mark.parametrize(
    "state", [None, {}, {"server": None}, {"server": {"health": None, "leader": None, "autopilot": None}}]
)
def test_a_node_without_a_report_counts_as_sealed(state: dict[str, object] | None) -> None:
    member = Member.from_node_state("vault-infn", state)
    assert (member.responds, member.sealed, member.active) == (False, True, False)
