"""Which copy of the unseal bundle wins, and that no keys are lost when another copy is replaced."""

import io
import json
import os
from dataclasses import replace
from pathlib import Path

import pytest
import requests

from ansible_collections.egi.secrets.plugins.module_utils.errors import BundleError, SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Node, Transport
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle as bundles
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import initialise
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import Holder, Pending, RecordedAttempt
from testkit.authority import Authority
from testkit.failing_reads import losses
from testkit.unit.bundles import NEW, OLD, PLAN, RESTORED, node_in_role, rekeyed, restore_ids

NEWER = rekeyed(NEW, "c")
CORRECTED = bundles.restored(NEW, RESTORED, "")
DATA, EMPTY = {"has_raft_data": True}, {"has_raft_data": False}
RESTORED_DATA = DATA | {"restored_keys": {"of_data": OLD.bundle_id}}
DATA_IS_BACK = DATA | {"restored_keys": {"left_behind": OLD.bundle_id}}
CASES = {
    "the old data is back": (NEW, [(RESTORED, DATA_IS_BACK)] * 3, NEW),
    "the old data is back on one node": (NEW, [(RESTORED, DATA_IS_BACK), (RESTORED, EMPTY)], NEW),
    "the old data is back, and one old copy": (RESTORED, [*[(RESTORED, DATA_IS_BACK)] * 2, (NEW, DATA)], NEW),
    "the old data is back, with the same keys": (OLD, [(NEW, {"restored_keys": {"left_behind": NEW.bundle_id}})], NEW),
    "/etc is older than the data": (NEW, [(OLD, DATA)] * 3, NEW),
    "only the controller's threshold fits": (NEW, [(replace(RESTORED, threshold=3, replaces=()), DATA)], NEW),
    "restored over another cluster": (replace(NEW, cluster_name="other"), [(OLD, RESTORED_DATA)], OLD),
    "a marker without a record proves no keys": (NEW, [(OLD, DATA | {"restore": {"has_keys": True}})], NEW),
    "abandoned restore": (RESTORED, [(NEW, DATA)] * 3, NEW),
    "abandoned restore, one node is read": (RESTORED, [(NEW, {})], NEW),
    "abandoned restore that was rekeyed": (rekeyed(RESTORED, "d"), [(NEW, DATA)], NEW),
    "abandoned restore has left a node": (RESTORED, [(RESTORED, DATA), (NEW, DATA)], NEW),
    "abandoned restore has left files": (RESTORED, [(RESTORED, EMPTY), (RESTORED, EMPTY), (NEW, DATA)], NEW),
    "restored": (NEW, [(RESTORED, DATA), (NEW, EMPTY), (NEW, EMPTY)], RESTORED),
    "restored by an operator who had missed a rekey": (NEWER, [(RESTORED, DATA)], RESTORED),
    "restored by an operator without a bundle": (NEW, [(OLD, RESTORED_DATA)], OLD),
    "restored without a bundle, and rekeyed": (NEW, [(rekeyed(OLD, "d"), DATA)], rekeyed(OLD, "d")),
    "restored, but not yet the node's copy": (
        RESTORED,
        [(NEW, DATA | {"restore": {"has_keys": False}}), (NEW, EMPTY)],
        RESTORED,
    ),
    "restored, and no node has a copy": (RESTORED, [], RESTORED),
    "restored again with other keys": (RESTORED, [(CORRECTED, DATA), (RESTORED, EMPTY)], CORRECTED),
    "a node with abandoned data has no say": (
        OLD,
        [(OLD, DATA_IS_BACK | restore_ids(left_behind="r")), (NEW, RESTORED_DATA | restore_ids(of_data="r"))],
        OLD,
    ),
    "the controller has missed a rekey": (OLD, [(NEW, DATA), (OLD, DATA), (OLD, DATA)], NEW),
}


@pytest.mark.parametrize(("controller", "nodes", "expected"), CASES.values(), ids=CASES)
def test_the_keys_of_the_nodes_data_win(controller, nodes, expected):
    copies = {"controller": controller} | {f"n{number}": copy for number, (copy, _) in enumerate(nodes)}
    hosts = {f"n{number}": host for number, (_, host) in enumerate(nodes)}
    states = [node_in_role(f"n{number}", "sealed", threshold=2) for number in range(3)]

    assert initialise.decide(states, copies, "/b", hosts=hosts) == expected


@pytest.mark.parametrize("count", [1, 3])
@pytest.mark.parametrize(("killed", "later"), ["ab", "ba"])
def test_a_rekey_on_the_nodes_wins_over_one_that_a_killed_run_has_left_on_its_controller(killed, later, count):
    def rekeying(nonce):
        holders = tuple(Holder(share.operator, share.fingerprint) for share in OLD.shares)
        return replace(OLD, serial=2, pending=Pending(RecordedAttempt(nonce, 2, holders), "2027-01-05T12:00:00Z"))

    states = [node_in_role(f"n{number}", "sealed", threshold=2) for number in range(count)]
    copies = {"controller": rekeying(killed)} | {state.name: rekeying(later) for state in states}

    assert initialise.decide(states, copies, "/b") == rekeying(later)


@pytest.fixture
def compare(tmp_path, tmp_path_factory, monkeypatch):
    """Compares the file `controller.json` with a node's copy. The node's server is sealed."""

    def send(*_, **__):
        body = {"initialized": True, "sealed": True, "t": 2, "n": 3, "server_time_utc": 1, "version": "2.7.2"}
        response = requests.Response()
        response.status_code, response.raw = 200, io.BytesIO(json.dumps(body).encode())
        return response

    monkeypatch.setattr(Transport, "request", send)
    monkeypatch.setattr(os, "fsync", lambda _: None)
    ca_file = str(Authority(tmp_path_factory.mktemp("ca")).ca_file)
    apis = [Api(Node(name, f"https://{name}.test", ""), ca_file, 1) for name in ("n1", "n2")]
    file = str(tmp_path / "controller.json")
    return lambda copies, **options: initialise.run(apis, PLAN, file, copies, check_mode=False, **options)


@pytest.mark.parametrize(("controller", "valid"), [(RESTORED, NEW), (NEW, OLD)], ids=["abandoned", "restored"])
def test_no_failing_read_loses_keys_or_replaces_the_valid_ones(compare, tmp_path, controller, valid):
    nodes = [tmp_path / "n1", tmp_path / "n2"]
    for file, bundle in {tmp_path / "controller.json": controller, nodes[0]: valid, nodes[1]: valid}.items():
        bundles.write(file, bundle.render())

    def read(file):  # as the module member_state does
        return file.read_text() if file.exists() else ""

    def run():
        result = compare({file.name: read(file) for file in nodes}, for_unseal=True, hosts={"n1": RESTORED_DATA})
        for file in nodes:
            file.write_text(result.bundle.render())

    def kept():
        ids = {file: bundles.require(str(file)).bundle_id for file in tmp_path.iterdir()}
        return {*ids.values(), *((file.name, ids[file]) for file in nodes)}

    new_controller = "open controller.json: missing"
    may_raise = (SecretsError, OSError, requests.Timeout)
    assert losses(run, kept, directory=tmp_path, legitimate=[new_controller], may_raise=may_raise) == {}


def test_a_node_gets_an_archive_of_the_keys_that_it_loses(compare):
    copies = {"n1": RESTORED.render(), "n2": NEW.render()}
    result = compare(copies, hosts={"n2": EMPTY}, for_unseal=True, bundle_id=OLD.bundle_id)

    ((name, text),) = result.archives["n2"].items()
    assert name == bundles.retired_file(Path("unseal-bundle.json"), NEW.bundle_id).name
    assert (bundles.parse(text, "").keys, result.archives["n1"]) == (NEW.keys, {})


@pytest.mark.parametrize("others", [OLD, NEW], ids=["all nodes have other keys", "one node has other keys"])
def test_a_guess_changes_nothing_on_the_nodes(compare, tmp_path, others):
    bundles.write(tmp_path / "controller.json", NEW.render())

    result = compare({"n1": OLD.render(), "n2": others.render()}, for_unseal=True)

    assert (result.bundle, result.keep_on_nodes, result.archives) == (NEW, True, {})


def test_keys_that_cannot_be_archived_stay_and_only_an_unseal_continues(compare, tmp_path):
    file = tmp_path / "controller.json"
    bundles.write(file, NEW.render())
    bundles.retired_file(file, NEW.bundle_id).mkdir()

    with pytest.raises(BundleError, match="could not be written"):
        compare({"n1": NEWER.render()})
    result = compare({"n1": NEWER.render()}, for_unseal=True)

    assert (result.bundle, bundles.require(str(file))) == (NEWER, NEW)
    assert "keeps that file" in result.warnings[0]


@pytest.mark.parametrize(
    ("role", "copy", "host", "options", "own", "on_node"),
    [
        ("sealed", RESTORED, RESTORED_DATA, {}, NEW, RESTORED),
        ("standby", RESTORED, DATA, {}, NEW, RESTORED),
        ("active", RESTORED, DATA, {}, RESTORED, RESTORED),
        ("active", OLD, RESTORED_DATA, {}, OLD, OLD),
        ("active", OLD, DATA, {}, NEW, OLD),
        ("active", RESTORED, DATA_IS_BACK, {}, NEW, RESTORED),
        ("active", RESTORED, DATA_IS_BACK, {"accepted_by": ["n1"]}, NEW, NEW),
        ("active", NEW, DATA, {"bundle_id": OLD.bundle_id[:12]}, NEW, NEW),
        ("active", NEW, DATA, {"bundle_id": OLD.bundle_id[:12], "accepted_by": ["n2"]}, NEW, NEW),
        ("sealed", NEW, DATA, {"bundle_id": OLD.bundle_id[:12]}, NEW, RESTORED),
        ("sealed", NEWER, DATA, {}, NEWER, NEWER),
    ],
)
def test_keys_replace_a_controllers_or_a_working_copy_only_with_proof(
    compare, tmp_path, monkeypatch, *, role, copy, host, options, own, on_node
):
    monkeypatch.setattr(initialise, "observe_nodes", lambda *_: [node_in_role("n1", role, threshold=2)])
    file = tmp_path / "controller.json"
    bundles.write(file, NEW.render())
    bundles.archive(file, OLD)

    result = compare({"n1": copy.render()}, hosts={"n1": host}, for_unseal=True, **options)

    assert (bundles.require(str(file)), copy if result.keep_on_nodes else result.bundle) == (own, on_node)
    assert (str(bundles.retired_file(file, NEW.bundle_id)) in " ".join(result.warnings)) == (own.keys == OLD.keys)


def test_an_unknown_key_set_is_refused_with_the_known_ones(compare):
    with pytest.raises(BundleError, match=f"one of these key sets: {NEW.bundle_id[:12]}"):
        compare({"n1": NEW.render()}, bundle_id="typo")
