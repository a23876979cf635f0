"""Runs that must restart no server. Before and after each test, all nodes run the old release."""

import json

import pytest

from testkit.lab.hosts import Lab
from testkit.lab.upgrades import CHANGE_OF_CONFIGURATION, NEW, OLD, checksums, refusal, server_pids, versions

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("old_service")]


def test_a_deployment_installs_a_release_and_restarts_nothing(lab: Lab, jwt: str) -> None:
    before = server_pids(lab)
    run = lab.play("deploy/vault.yml", jwt=jwt)
    assert f"it runs {OLD}, the inventory has {NEW}" in run.text
    assert server_pids(lab) == before
    # After a crash, the old version starts again.
    assert {lab.ssh(node, "readlink /opt/openbao/current").strip() for node in lab.nodes} == {OLD}


def test_an_upgrade_needs_a_login_all_members_and_disk_space(lab: Lab, jwt: str) -> None:
    before = server_pids(lab)
    assert "OIDC_ACCESS_TOKEN" in refusal(lab, "")
    assert "this needs every member" in refusal(lab, jwt, "--limit", "vault-infn").lower()
    assert "rolling_restart_min_free is 101" in refusal(lab, jwt, "-e", "rolling_restart_min_free=101")
    assert server_pids(lab) == before
    assert versions(lab) == [OLD] * 3


def test_a_site_held_by_another_operator_stops_the_upgrade(lab: Lab, jwt: str) -> None:
    before, leader = server_pids(lab), lab.active()
    login = lab.api(leader, "POST", "auth/jwt/login", {"jwt": jwt, "role": "operator"}).body["auth"]
    token, hold = str(login["client_token"]), {"until": 0, "by": "bob", "why": "new disks"}
    assert lab.api(leader, "PUT", "operations/data/holds/infn", {"data": hold}, token=token).status == 200
    try:
        text = refusal(lab, jwt, "-e", CHANGE_OF_CONFIGURATION)
        assert "infn is held by bob (new disks)" in text
        assert "Nothing was changed" in text
    finally:
        assert lab.api(leader, "DELETE", "operations/data/holds/infn", token=token).status == 204
    assert server_pids(lab) == before


def test_a_different_build_of_the_same_version_is_refused(lab: Lab, jwt: str, broken_release: str) -> None:
    running = versions(lab)[0]
    same = json.dumps(json.loads(broken_release) | {"vault_version": running})
    binary = f"/opt/openbao/{running}/bao"
    before = server_pids(lab), checksums(lab, binary)
    assert f"another build of {running}" in refusal(lab, jwt, "-e", same)
    assert f"another build of {running}" in lab.run("deploy/vault.yml", "-e", same, jwt=jwt).text
    assert (server_pids(lab), checksums(lab, binary)) == before


def test_the_running_release_must_accept_the_configuration(lab: Lab, jwt: str, broken_release: str) -> None:
    running, written = versions(lab)[0], "/etc/openbao/openbao.hcl"
    before = server_pids(lab), checksums(lab, written)
    too_long = "vault_server_telemetry_retention=9999999h"  # passes the controller's validation, but not the server's
    text = refusal(lab, jwt, "-e", broken_release, "-e", too_long)
    assert f"/opt/openbao/{running}/bao refuses the new content, so nothing was replaced" in text
    assert (server_pids(lab), checksums(lab, written)) == before


def test_a_faulty_release_is_refused_before_it_is_installed(lab: Lab, jwt: str, broken_release: str) -> None:
    before = server_pids(lab)
    text = refusal(lab, jwt, "-e", json.dumps(json.loads(broken_release) | {"vault_version": "2.7.4"}))
    assert "The release 2.7.4 is faulty" in text
    assert server_pids(lab) == before
    assert [node for node in lab.nodes if "2.7.4" in lab.ssh(node, "ls /opt/openbao")] == []
