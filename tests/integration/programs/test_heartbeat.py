"""The requests of the heartbeat program, against a real server."""

import json
import time
from types import SimpleNamespace

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.health.checks.clocks import CLOCK_SECONDS, clock_findings
from ansible_collections.egi.secrets.plugins.module_utils.node import peers
from ansible_collections.egi.secrets.plugins.module_utils.programs.heartbeat import sharing
from testkit.local.users_path import started
from testkit.paths import ROOT

pytestmark = pytest.mark.long

RECORD = {"time": 5.0, "alarms": {"DiskFull on a": {"channel": "node", "since": 1.0}}}


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with started(tmp_path_factory.mktemp("heartbeat")) as node:
        yield node


def test_nodes_read_each_others_heartbeat_records_and_skip_a_damaged_one(node, monkeypatch):
    monkeypatch.setattr(sharing.settings, "load", lambda _: node.known)
    assert sharing.exchange("a", RECORD, ["b", "c"]) == {}
    assert sharing.exchange("b", {"time": "soon"}, ["a", "c"]) == {"a": RECORD}
    assert sharing.exchange("c", RECORD, ["a", "b"]) == {"a": RECORD}


def test_a_node_without_backups_says_what_to_deploy(tmp_path):
    with pytest.raises(OSError, match=r"deploy\.backup"):
        sharing.exchange("a", RECORD, [], tmp_path)


@pytest.mark.parametrize(("offset", "problems"), [(0, 0), (0.8, 0), (-0.8, 0), (3, 1), (-3, 1)])
def test_peer_clock_offset_is_reported_only_above_the_tolerance(node, monkeypatch, offset, problems):
    monkeypatch.setattr(peers, "time", SimpleNamespace(time=lambda: time.time() + offset, sleep=time.sleep))
    member = {"api": node.known.members[0].url, "address": "127.0.0.1"}
    peer = peers.ask(member, str(node.known.directory / "ca.crt"), CLOCK_SECONDS)
    assert len(clock_findings({"own": (0, 0), "peer": peer.clock})) == problems


def test_heartbeat_records_of_an_earlier_version_are_readable(node, monkeypatch):
    monkeypatch.setattr(sharing.settings, "load", lambda _: node.known)
    for path, data in json.loads((ROOT / "tests/samples/74e14aeb/heartbeat/operations.json").read_text()).items():
        node.root.write(path, {"data": data})

    alarms = {"UpdatesOverdue on vault-iisas": {"channel": "warning", "since": 1_800_000_180}}
    assert sharing.exchange("vault-ifca", RECORD, ["vault-iisas", "vault-infn"]) == {
        "vault-iisas": {"time": 1_800_000_240, "alarms": alarms},
        "vault-infn": {"time": 1_800_000_240, "alarms": {}},
    }
