"""Detecting a node that has missed a deployment, from the files on three nodes."""

import json

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.health import local
from ansible_collections.egi.secrets.plugins.module_utils.node import deployed
from ansible_collections.egi.secrets.plugins.module_utils.node.peers import Peer
from testkit.paths import ROOT
from testkit.unit import simulated_nodes
from testkit.unit.deployments import BOTH, KEYS, WEEK, WITH_CAROL, deploy, outdated, use_directory
from testkit.unit.simulated_nodes import FIRST, LAST, NODES, SECOND


def alarms(own, others, **options):
    """Return the checks that the last node raises, given the reports of other nodes."""
    part = own | {"shared": {node: report["own"] for node, report in others.items()}}
    return [finding.check.name for finding in local.findings(simulated_nodes.facts(LAST, deployed=part, **options))]


@pytest.fixture(autouse=True)
def node_files(tmp_path, monkeypatch):
    use_directory(tmp_path, monkeypatch)


@pytest.fixture
def status(tmp_path):
    for name, key in KEYS.items():
        (tmp_path / name).write_text(f"{key}\n", newline="\r\n")
    inventory = {"vault_cluster_operators": [{"name": name, "pgp_key_file": str(tmp_path / name)} for name in KEYS]}
    return lambda *parts: simulated_nodes.status(
        {node: {"deployed": part} for node, part in zip(NODES, parts, strict=True)}, variables=inventory
    )


def test_the_status_names_the_node_that_was_down_and_the_playbooks(status):
    backups, names = status(deploy(), deploy(), outdated()).todo
    assert (backups.host, names.host) == (LAST, LAST)
    assert "(carol). Run egi.secrets.deploy.backup" in backups.what
    assert "cannot move vault.example. Run egi.secrets.deploy.failover" in names.what


@pytest.mark.parametrize(
    ("installed", "message"),
    [
        ({"keys": WITH_CAROL}, "not in the inventory (carol)"),
        ({"keys": KEYS | {"bob": "stolen key"}}, "not in the inventory (bob)"),
        ({"keys": {"bob": KEYS["bob"]}}, "alice cannot decrypt"),
        ({"hosts": [*NODES, "old-store"]}, "not in the inventory (old-store)"),
    ],
)
def test_an_inventory_change_missing_on_all_nodes_is_reported_once(status, installed, message):
    (finding,) = status(*[deploy(1, **installed)] * 3).todo
    assert (finding.host, message in finding.what) == (", ".join(NODES), True)


def test_the_newest_revision_takes_precedence_over_the_majority(status):
    findings = status(deploy(), deploy(WEEK, KEYS, "old"), deploy(WEEK, KEYS, "old")).todo
    assert [finding.host for finding in findings] == [SECOND, LAST]


def test_a_node_that_was_updated_later_does_not_make_the_others_outdated(status):
    assert status(deploy(WEEK), deploy(WEEK), deploy()).todo == []
    assert alarms(deploy(WEEK), {FIRST: deploy(keys=dict(reversed(KEYS.items())))}) == []


def test_a_deployment_in_progress_is_only_a_note(status):
    found = status(deploy(10), deploy(5), outdated())
    assert (found.todo, sum(note.startswith(f"{LAST} does not have") for note in found.notes)) == ([], 2)
    assert alarms(outdated(), {FIRST: deploy(10)}) == []


def test_only_the_outdated_node_raises_the_alarm():
    assert (alarms(outdated(), {FIRST: deploy()}), alarms(deploy(), {FIRST: outdated()})) == (BOTH, [])


def test_nodes_that_have_shared_nothing_raise_no_alarm():
    assert alarms(deploy(), {}) == []


def test_a_removed_or_absent_member_raises_no_alarm():
    assert alarms(outdated(), {"vault-removed": deploy(), SECOND: deploy()}, peers={SECOND: Peer(sealed=True)}) == []


def test_a_future_dated_deployment_does_not_count_as_the_newest(status):
    assert [finding.host for finding in status(deploy(), deploy(), outdated(-WEEK)).todo] == [LAST, LAST]


def test_the_status_compares_nodes_with_each_other_if_a_key_file_is_missing(status, tmp_path):
    (tmp_path / "bob").unlink()
    assert [finding.check.name for finding in status(deploy(), deploy(), outdated()).todo] == BOTH


def test_a_report_does_not_allow_guessing_the_host_secret():
    reports = [deploy(role_id=role_id) for role_id in ("5e1f-role", "another")]
    assert len({report["own"]["host_secrets"]["vault.example"]["digest"] for report in reports}) == 2
    assert [text for text in ("hunter2", "5e1f-role") if text in json.dumps(reports)] == []
    assert deploy(role_id="")["own"]["host_secrets"] == {}


def test_a_changed_role_id_is_not_mistaken_for_a_changed_host_secret():
    assert alarms(deploy(WEEK), {FIRST: deploy(role_id="another")}) == []


@pytest.mark.parametrize("text", ["", "[]", '{"names": 1, "operators": 1, "vault-infn": {"recipients": 1}}'])
def test_damaged_files_count_as_missing(text):
    missing = deployed.read()
    deploy()
    for file in (deployed.BACKUP_SETTINGS, deployed.CHECKER_SETTINGS, deployed.SHARED):
        file.write_text(text)
    assert deployed.read() == missing == {"recipients": None, "own": {"recipients": None, "host_secrets": {}}, "shared": {}}


def test_the_stored_sample_can_be_compared_with_the_digests_of_this_release(monkeypatch):
    monkeypatch.setattr(deployed, "SHARED", ROOT / "tests/samples/2cbc030f/revisions.json")
    found = [local.findings(simulated_nodes.facts(LAST, deployed=part)) for part in (outdated(), deploy(WEEK))]
    assert [[finding.check.name for finding in findings] for findings in found] == [BOTH, []]
