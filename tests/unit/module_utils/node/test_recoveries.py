"""Nodes that a recovery of the quorum has left behind are found before they are unsealed."""

import json
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node.recoveries import left_behind, problems
from testkit.messages import Mentions

FIRST = (Path(__file__).resolve().parents[3] / "samples/recovery/recovery.json").read_text()
SECOND = json.dumps({"format": 1, "time": "2027-03-01 08:00:00 UTC", "lost": ["b"]})


def node(recovery="", *, data=True, voters=""):
    autopilot = {"healthy": True, "failure_tolerance": 0, "nodes": dict.fromkeys(voters, True)} if voters else None
    server = {"health": {"initialized": True, "sealed": not voters}, "leader": {"is_self": bool(voters)}}
    return {"recovery": recovery, "has_raft_data": data, "server": server | {"autopilot": autopilot}}


@pytest.mark.parametrize(
    ("states", "active", "expected"),
    [
        pytest.param((node(FIRST), node(), node()), "", "bc", id="the node that is left is sealed too"),
        pytest.param((node(FIRST), node(), None), "a", "b", id="one has returned"),
        pytest.param((node(SECOND), node(FIRST), node(SECOND)), "", "b", id="lost in a second recovery"),
        pytest.param((node(FIRST), node(FIRST), node(data=False)), "a", "", id="new hosts"),
        pytest.param((None, node(), node()), "a", "bc", id="only the API of the node that is left answers"),
        pytest.param((None, node(), None), "a", "bc", id="SSH reaches only one lost host"),
        pytest.param((node(FIRST, voters="a"), None, node(data=False)), "a", "b", id="a lost host without SSH"),
        pytest.param((node(FIRST), None, None), "a", "bc", id="lost hosts without SSH, before autopilot reports"),
        pytest.param((node(FIRST, voters="abc"), None, None), "a", "", id="members without SSH that have joined since"),
        pytest.param((node(FIRST), None, None), "", "", id="a power cut, and members without SSH"),
        pytest.param((node(voters="a"), node(), node()), "a", "bc", id="recovered by a release without records"),
        pytest.param((node(voters="abc"), node(), node()), "a", "", id="two standbys have just restarted"),
        pytest.param((node(voters="a"), node(data=False), node(data=False)), "a", "", id="the first ceremony"),
        pytest.param((node(), node(), node()), "", "", id="a power cut at all sites"),
    ],
)
def test_nodes_left_out_of_a_recovery_are_detected(states, active, expected):
    roles = {name: "active" if name in active else "sealed" for name in "abc"}
    assert "".join(left_behind(dict(zip("abc", states, strict=True)), roles)) == expected


def test_states_from_earlier_steps_of_a_rolling_restart_do_not_count():
    """Each node was sealed when it was last read."""
    assert left_behind(dict.fromkeys("abc", node()), {"a": "standby", "b": "active", "c": "sealed"}) == []


def test_the_message_has_the_recovery_time_and_the_lost_nodes():
    (message,) = problems({"a": node(FIRST), "b": node(), "c": node()}, {})
    assert message == Mentions("2026-12-26 14:00:00 UTC", "without b, c,", "according to a.")
    assert "again" not in message.partition("To use them again")[0]
