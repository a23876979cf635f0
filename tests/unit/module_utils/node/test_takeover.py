"""Deciding whether a standby can take over from the active node, and detecting a missing encryption key."""

import json
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import missing_key, takeover
from ansible_collections.egi.secrets.plugins.module_utils.node.takeover import Standby
from ansible_collections.egi.secrets.plugins.module_utils.node.takeover_record import AUDIT_VALID, Position, Record
from ansible_collections.egi.secrets.plugins.module_utils.raft import BEHIND

SAMPLE = Path(__file__).parents[3] / "samples/takeover/standbys.json"
FAR = {"behind": BEHIND + 1}
CAUSES = [{"missed_rotation": True}, {"missing_key": 2}, {"changed_audit": "file"}, FAR]


def node_names(obstacles):
    return [obstacle.node for obstacle in obstacles]


def test_unknown_facts_and_a_small_lag_do_not_prevent_a_takeover():
    assert takeover.obstacles([Standby("a"), Standby("b", behind=BEHIND)]) == []


@pytest.mark.parametrize("cause", CAUSES)
def test_if_standbys_cannot_take_over_only_they_may_be_stopped(cause):
    standbys = [Standby("a", **cause), Standby("b", **cause), Standby("c")]

    assert [node_names(takeover.against_stop(standbys, node)) for node in "abcd"] == [[], [], ["a", "b"], ["a", "b"]]


@pytest.mark.parametrize("cause", CAUSES)
def test_step_down_needs_a_ready_standby_and_none_that_would_fail_if_elected(cause):
    assert node_names(takeover.step_down_obstacles([Standby("a", **cause), Standby("b")])) == ([] if cause == FAR else ["a"])
    assert node_names(takeover.step_down_obstacles([Standby("a", **cause)])) == ["a"]


def test_stored_record_is_read_and_its_audit_entry_expires():
    record = Record.from_response(json.loads(SAMPLE.read_text()))

    assert record.missed == {"vault-ifca": Position(4711, 2)}
    assert record.request_body()["options"] == {"cas": 3}
    assert [record.standby("vault-infn", 1798810000 + age).changed_audit for age in (60, AUDIT_VALID)] == ["file", ""]


@pytest.mark.parametrize("text", ["", "[]", "{}", '{"missed": {"a": 1}}'])
def test_damaged_record_is_read_as_empty_and_can_be_replaced(text):
    record = Record.from_response({"data": {"record": text}, "metadata": {"version": 7}})

    assert (record.nodes, record.version) == ([], 7)


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ('[ERROR] core: error performing key upgrades: error="no decryption key available for term 2"', True),
        ('[ERROR] core: error performing key upgrades: error="context canceled"', False),
        ("[INFO]  http: TLS handshake error: x [ERROR] core: error performing key upgrades: y", False),
    ],
)
def test_journal_shows_a_server_that_has_sealed_itself(line, expected):
    assert missing_key.has_sealed_itself("1f", lambda _: f"2027-01-01T13:00:00.000Z {line}\n") is expected


@pytest.mark.parametrize(
    ("message", "error", "expected"),
    [
        ("error performing key upgrades", "no decryption key available for term 2", True),
        ("error performing key upgrades", "context canceled", False),
        ('TLS handshake error: {"@level":"error","@message":"error performing key upgrades","@module":"core",', "", False),
    ],
)
def test_a_journal_in_json_shows_a_server_that_has_sealed_itself(message, error, expected):
    entry = {"@level": "error", "@message": message, "@module": "core", "@timestamp": "2027-01-01T13:00:00Z", "error": error}

    assert missing_key.has_sealed_itself("1f", lambda _: json.dumps(entry, separators=(",", ":"))) is expected
