"""Filters on the reports of hosts: a missing report must not count as healthy."""

import base64
from dataclasses import replace

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.service_status import service_status
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.bundle import Bundle, RootToken
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import Pending, RecordedAttempt, Share
from plugins.filter.hosts import raft_members
from testkit.local.plugins import run_plugin


@pytest.mark.parametrize(("names", "expected"), [([{"name": "vault.example"}], True), ([], False), (None, False)])
def test_checker_reports_are_expected_only_if_generic_names_are_configured(names: object, expected: bool) -> None:
    host = {"vault_node_id": "vault-infn", "site_name": "infn", "endpoint_failover_names": names}
    assert not any("checker" in finding.what for finding in service_status([host]).todo)  # without a DynDNS service
    host["endpoint_failover_dyndns_url"] = "https://dyndns.example/nic/update"
    assert service_status([host]).nodes[0].state == "not asked"
    status = service_status([host])
    assert any("No checker made a check" in finding.what for finding in status.todo) is expected


def test_the_status_lists_aliases_of_generic_names() -> None:
    names = [{"name": "a.example"}, {"name": "b.example", "alias_of": "a.example"}]
    host = {"vault_node_id": "vault-infn", "site_name": "infn", "endpoint_failover_names": names}
    assert service_status([host]).aliases == {"b.example": "a.example"}


LOST = {"unreachable": True, "msg": "Failed to connect to the host via ssh: No route to host."}


@pytest.mark.parametrize(
    ("expected", "state", "why"),
    [
        ({}, "not asked", ""),
        ({"vault_server_state_result": LOST, "vault_cluster_member": LOST}, "unreachable", "No route to host"),
        ({"vault_server_state_result": {"failed": True}, "vault_cluster_read_error": "No sudo.\n"}, "failed", "No sudo"),
        ({"vault_cluster_read_error": "vault_version is missing."}, "failed", "vault_version is missing"),
    ],
)
def test_the_reason_for_a_missing_report_is_shown(expected: dict[str, object], state: str, why: str) -> None:
    host = {"vault_node_id": "vault-infn", "site_name": "infn", **expected}
    (node,) = service_status([host]).nodes
    assert (node.state, node.why) == (state, why)


@pytest.mark.parametrize(("damaged", "page"), [(False, "docs/runbooks/rekey.md"), (True, "docs/key-ceremony.md")])
def test_a_rekey_in_progress_links_to_the_rekey_runbook(damaged: bool, page: str) -> None:
    message = base64.b64encode(b"\xc1a message of OpenPGP").decode()
    share = Share(1, "alice", "F" * 40, message)
    bundle = Bundle("test", "2026-11-22T23:00:00Z", 1, (share,), RootToken("alice", "F" * 40, message, None))
    begun = replace(bundle, serial=1, pending=Pending(RecordedAttempt("a1", 1, bundle.keys.holders), "2026-11-23T00:00:00Z"))
    content = "{}" if damaged else begun.render()
    host = {"vault_node_id": "vault-infn", "site_name": "infn", "vault_cluster_member": {"bundle": content}}
    findings = [each for each in service_status([host]).todo if each.check.name != "NoSpareShare"]
    assert [finding.runbook for finding in findings if finding.runbook == page] == [page], findings


@pytest.mark.parametrize(
    ("expected", "lock", "noted"),
    [
        (None, None, False),
        ({"messages": ["alice holds it."]}, "alice holds it.", False),
        ({"messages": [""]}, "", False),
        ({"messages": [], "msg": "The login was refused."}, None, True),
        ({"msg": "MODULE FAILURE"}, None, True),
    ],
)
def test_an_unreadable_lock_does_not_count_as_free(
    expected: dict[str, object] | None, lock: str | None, noted: bool
) -> None:
    status = service_status([], expected)
    assert status.lock == lock
    assert any("could not be read" in note for note in status.notes) is noted


def test_a_host_without_a_server_is_not_the_active_node() -> None:
    """It may be a new host that replaces the active node, which is still running but not in the inventory."""
    follower = {"health": {"initialized": True, "sealed": False}, "leader": {"leader_address": "https://c:8200"}}
    states = {"a": {"running": True, "server": follower}, "d": {"running": False, "server": None}, "e": None}
    hosts = [
        {"vault_node_id": name, "vault_api_address": f"https://{name}:8200", "vault_server_state": state}
        for name, state in states.items()
    ]
    assert raft_members(hosts[:2])["unlisted"] == ["https://c:8200"]
    assert raft_members(hosts)["unlisted"] == ["https://c:8200"], "e was not reached, but has another address"


def member(running: str | None) -> dict[str, object]:
    state: dict[str, object] = {"versions": {"running": running}, "server": None, "restart_pending": [], "filesystems": {}}
    return {
        "name": str(running),
        "inventory_hostname": "infn",
        "site_name": "infn",
        "vault_version": "2.7.1",
        "vault_server_state": state,
    }


def test_a_new_member_may_not_run_an_older_version_than_the_others() -> None:
    assert (
        "which is older" in run_plugin("validate", what="cluster.versions", nodes=[member(None), member("2.7.2")]).refused()
    )
    run_plugin("validate", what="cluster.versions", nodes=[member(None), member("2.6.0")]).succeeded()
    assert run_plugin("plan_restarts", nodes=[member("2.6.0"), member("2.7.2")])["newest"] == "2.7.2"
