"""The decisions of auto-unseal on a node."""

import json
from types import SimpleNamespace

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.auto_unseal import commands, hold, node_key, shares
from ansible_collections.egi.secrets.plugins.module_utils.programs.auto_unseal.errors import UnsealError
from ansible_collections.egi.secrets.plugins.module_utils.programs.auto_unseal.peers import PeerResponse, classify
from ansible_collections.egi.secrets.plugins.module_utils.programs.auto_unseal.settings import Settings

EARLIER, LATER = "2026-01-31 23:59:59 UTC", "2026-02-01 00:00:00 UTC"


@pytest.mark.parametrize(
    ("response", "recovered", "kind"),
    [
        (None, "", "silent"),
        (PeerResponse(ids=("k",)), "", "helpers"),
        (PeerResponse(ids=("other",)), "", "without_key"),
        (PeerResponse(refused=True), LATER, "objections"),
        (PeerResponse(recovered=EARLIER, ids=("k",)), "", "objections"),
        (PeerResponse(ids=("k",), held=True), "", "held_by"),
        (PeerResponse(recovered=LATER, ids=("k",)), EARLIER, "objections"),
        (PeerResponse(recovered=LATER, ids=("k",)), LATER, "helpers"),
    ],
)
def test_the_response_of_a_member_is_classified(response, recovered, kind):
    found = classify({"b": response}, recovered, {"b": "k"})

    assert [name for name, members in vars(found).items() if members] == [kind]


def keys(name, holders="ppnn"):
    return {"threshold": 2, "shares": [{"fingerprint": each, "message": f"{name}{i}"} for i, each in enumerate(holders)]}


@pytest.mark.parametrize(
    ("bundle", "numbers", "expected"),
    [
        ({}, None, []),
        (keys("a", "ppp"), None, []),
        (keys("a", "ppn"), None, []),
        (keys("a"), (2, 4), [["a2", "a3"]]),
        (keys("a"), (2, 3), []),
        (keys("a") | {"replaces": [{"threshold": 2, "shares": 3}]}, (2, 3), [["a2", "a3"]]),
        (keys("a") | {"replaces": [{"threshold": 3, "shares": 3}]}, (3, 3), []),
        (keys("a") | {"previous": keys("o")}, (2, 4), [["a2", "a3"], ["o2", "o3"]]),
        (keys("a") | {"pending": keys("b") | {"attempt": {"threshold": 2}, "closing": False}}, None, [["a2", "a3"]]),
        (keys("a", "ppp") | {"pending": keys("b") | {"attempt": {"threshold": 2}, "closing": True}}, None, [["b2", "b3"]]),
    ],
)
def test_a_node_selects_the_shares_that_match_the_stored_threshold(bundle, numbers, expected):
    assert shares.own(bundle, "n", numbers) == expected


def test_pausing_twice_keeps_the_first_reason_and_creates_no_file(tmp_path):
    assert hold.reason(tmp_path) == hold.NEW
    hold.lift(tmp_path)
    assert hold.reason(tmp_path) == ""
    inode = (tmp_path / "allowed").stat().st_ino

    hold.place(tmp_path, "fenced")
    hold.place(tmp_path, "sealed")

    assert hold.reason(tmp_path) == "fenced"
    assert [path.stat().st_ino for path in tmp_path.iterdir()] == [inode]


@pytest.mark.parametrize(
    ("address", "member"),
    [("192.0.2.1", "a"), ("::ffff:192.0.2.1", "a"), ("2001:db8::1", "a"), ("192.0.2.10", ""), ("::1", "")],
)
def test_a_member_is_recognised_by_any_of_its_addresses(address, member):
    assert Settings.member_at(SimpleNamespace(peers={"a": ["192.0.2.1", "2001:DB8:0::1"]}), address) == member


def test_a_node_key_in_a_newer_format_causes_an_error(tmp_path):
    (tmp_path / "key.json").write_text(json.dumps({"format": 2}))

    with pytest.raises(UnsealError, match="has the format 2"):
        node_key.read(tmp_path / "key.json")


def test_a_command_whose_child_keeps_its_pipes_is_ended(monkeypatch):
    monkeypatch.setattr(commands, "_TIMEOUT", 0.2)

    with pytest.raises(UnsealError, match="did not finish"):
        commands.run("sh", "-c", "sleep 600 & wait")
