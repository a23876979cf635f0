import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node.members import Member, join_objections

CASES = {
    "the active node was not read": ("", (None, True, False), "", True),
    "no node was active": ("", (True, True, False), "", True),
    "a voter was not read": ("abc", (True, True, None), "", True),
    "it is known not to be a member": ("ab", (True, True, False), "", False),
    "it has data": ("", (None, True, True), "", False),
    "a new cluster": ("", (False, False, False), "", False),
    "a restored cluster": ("", (True, False, False), "", False),
    "a restored cluster of which one node was read": ("", (True, None, None), "bc", False),
}


@pytest.mark.parametrize(("voters", "has_data", "uninitialised", "refused"), CASES.values(), ids=CASES)
def test_a_node_joins_only_if_it_cannot_be_a_voter(voters, has_data, uninitialised, refused):
    autopilot = {"healthy": True, "failure_tolerance": 0, "nodes": dict.fromkeys(voters, True)}
    active = Member.from_node_state(
        "a", {"server": {"leader": {"is_self": True}, "autopilot": autopilot}} if voters else None
    )

    assert ("c" in join_objections([active], dict(zip("abc", has_data, strict=True)), list(uninitialised))) == refused
