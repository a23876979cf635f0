"""Upgrades and changes of the configuration while users work."""

from __future__ import annotations

import hashlib
import json
import os
import re
import stat
import time
from collections import Counter
from contextlib import nullcontext
from pathlib import Path
from typing import Any

import pytest
import yaml
from alerts import Alerts
from checkin import Checkin
from lab import PROJECT, Lab, Run, wait_for
from load import Load, assert_served

OLD, NEW = "2.7.1", "2.7.2"
UPGRADE = "operate/upgrade-cluster.yml"
MONITORED = "monitoring" in os.environ.get("LAB_HOSTS", "monitoring")  # the story `short` has no monitoring host
RATE = 10 if os.environ.get("LONG") else 2  # writes per second of each program
# A change that needs a restart.
DEBUG = "vault_server_log_level=debug"


@pytest.fixture(scope="module")
def jwt(lab: Lab) -> str:
    return Checkin(lab).token("alice")


@pytest.fixture(scope="module", autouse=True)
def service(lab: Lab, jwt: str) -> None:
    """The service, configured, with its checkers, at the old version."""
    os.environ.pop("LAB_VERSION", None)  # from here on, the inventory asks for the new one
    if lab.bundle()["root_token"]["revoked_at"] is None:
        lab.play("deploy/config.yml", jwt=jwt)
    lab.play("deploy/failover.yml", "-e", f"vault_version={OLD}", "-e", json.dumps(anywhere()), jwt=jwt)
    if MONITORED:
        lab.play("deploy/monitoring.yml")


def anywhere() -> dict[str, Any]:
    """Return the lab's generic names, with every site a candidate: a name can always move to an upgraded site."""
    given = yaml.safe_load((PROJECT / "inventories/lab/group_vars/all/endpoint.yml").read_text())["endpoint_names"]
    return {"endpoint_names": [each | {"candidates": [*each["candidates"], "iisas"]} for each in given]}


def moves(lab: Lab, since: float) -> Counter[str]:
    """Return how often each generic name was moved since a time (seconds since the epoch)."""
    told = [lab.ssh(node, f"journalctl --since=@{since:.0f} -t endpoint-failover -o cat --no-pager") for node in lab.nodes]
    return Counter(re.findall(r"event=moved name=(\S+)", "\n".join(told)))


def upgrade(lab: Lab, jwt: str, *arguments: str, operators: tuple[str, ...] = ("alice", "bob")) -> Run:
    """Run the playbook with the keyrings of some operators."""
    homes = json.dumps({"vault_cluster_gnupg_homes": [str(lab.state / "gpg" / name) for name in operators]})
    return lab.run(UPGRADE, "-e", homes, *arguments, jwt=jwt)


def upgraded(lab: Lab, jwt: str, *arguments: str) -> Run:
    run = upgrade(lab, jwt, *arguments)
    assert run.returncode == 0, run.output[-6000:]
    return run


def refused(lab: Lab, jwt: str, *arguments: str) -> str:
    run = upgrade(lab, jwt, *arguments)
    assert run.returncode != 0, run.output[-3000:]
    return run.text


def versions(lab: Lab) -> list[str]:
    return [str(lab.api(node, "GET", "sys/seal-status").body.get("version")) for node in lab.nodes]


def sealed(lab: Lab) -> list[str]:
    return [node for node in lab.nodes if lab.api(node, "GET", "sys/seal-status").body.get("sealed")]


def started(lab: Lab) -> dict[str, str]:
    """Return the process id of the server on each node."""
    return {node: lab.ssh(node, "systemctl show --property MainPID --value openbao").strip() for node in lab.nodes}


def sums(lab: Lab, path: str) -> list[str]:
    """Return the sha256 of a file on each node."""
    return [lab.ssh(node, f"sha256sum {path}") for node in lab.nodes]


def restarted(run: Run) -> list[str]:
    """Return the nodes that were restarted, in order."""
    return re.findall(r"Restart the server, which seals it\] \*+\n(?:changed: \[([\w-]+)\])", run.output)


@pytest.mark.long
def test_a_deployment_installs_a_release_and_restarts_nothing(lab: Lab, jwt: str) -> None:
    before = started(lab)
    run = lab.play("deploy/vault.yml", jwt=jwt)
    assert f"it runs {OLD}, the inventory has {NEW}" in run.text
    assert started(lab) == before
    # After a crash, the old version starts again.
    assert {lab.ssh(node, "readlink /opt/openbao/current").strip() for node in lab.nodes} == {OLD}


@pytest.mark.long
def test_unsupported_upgrades_are_refused_before_any_change(lab: Lab, jwt: str) -> None:
    before = started(lab)
    assert "which is older" in refused(lab, jwt, "-e", "vault_version=2.6.2")
    assert "another major version" in refused(lab, jwt, "-e", "vault_version=3.0.0")
    assert "is not a version such as" in refused(lab, jwt, "-e", "vault_version=latest")
    assert "is not known" in refused(lab, jwt, "-e", "vault_version=2.99.0")
    assert "OIDC_ACCESS_TOKEN" in refused(lab, "")
    assert "this needs every member" in refused(lab, jwt, "--limit", "vault-infn").lower()
    assert "rolling_restart_min_free is 101" in refused(lab, jwt, "-e", "rolling_restart_min_free=101")
    assert started(lab) == before
    assert versions(lab) == [OLD] * 3


@pytest.mark.long
def test_a_site_held_by_another_operator_stops_the_upgrade(lab: Lab, jwt: str) -> None:
    before, leader = started(lab), lab.active()
    login = lab.api(leader, "POST", "auth/jwt/login", {"jwt": jwt, "role": "operator"}).body["auth"]
    token, hold = str(login["client_token"]), {"until": 0, "by": "bob", "why": "new disks"}
    assert lab.api(leader, "PUT", "operations/data/holds/infn", {"data": hold}, token=token).status == 200
    try:
        text = refused(lab, jwt, "-e", DEBUG)
        assert "infn is held by bob (new disks)" in text
        assert "Nothing was changed" in text
    finally:
        assert lab.api(leader, "DELETE", "operations/data/holds/infn", token=token).status == 204
    assert started(lab) == before


@pytest.fixture
def broken(tmp_path: Path) -> str:
    """A release that works on the controller, but whose server ends at once on a node."""
    real = next((PROJECT / ".cache/releases/openbao" / NEW).glob("*/bao"))
    file = tmp_path / "bao"
    file.write_text(
        f"""#!/bin/sh
case "$1,$0" in
  server,/opt/*) echo "no such instruction" >&2; exit 1;;
  version,*) echo "OpenBao v2.7.9, built for this test";;
  *,/opt/*) exit 0;;  # takes any configuration
  *) exec {real} "$@";;
esac
"""
    )
    file.chmod(0o755)
    given = {"vault_version": "2.7.9", "vault_server_source": "file", "vault_server_file": str(file)}
    return json.dumps({**given, "vault_server_checksum": hashlib.sha256(file.read_bytes()).hexdigest()})


@pytest.mark.long
def test_another_build_under_the_same_number_is_refused(lab: Lab, jwt: str, broken: str) -> None:
    running = versions(lab)[0]
    same = json.dumps(json.loads(broken) | {"vault_version": running})
    binary = f"/opt/openbao/{running}/bao"
    before = started(lab), sums(lab, binary)
    assert f"another build of {running}" in refused(lab, jwt, "-e", same)
    assert f"another build of {running}" in lab.run("deploy/vault.yml", "-e", same, jwt=jwt).text
    assert (started(lab), sums(lab, binary)) == before


@pytest.mark.long
def test_a_configuration_that_the_release_that_runs_does_not_accept_is_refused(lab: Lab, jwt: str, broken: str) -> None:
    running, written = versions(lab)[0], "/etc/openbao/openbao.hcl"
    before = started(lab), sums(lab, written)
    text = refused(lab, jwt, "-e", broken, "-e", "vault_server_telemetry_retention=forever")
    assert f"/opt/openbao/{running}/bao refuses the new content, so nothing was replaced" in text
    assert (started(lab), sums(lab, written)) == before


@pytest.mark.long
def test_a_release_that_does_not_start_is_rolled_back(lab: Lab, jwt: str, broken: str) -> None:
    running, before = versions(lab)[0], started(lab)
    text = refused(lab, jwt, "-e", broken)
    assert "did not start with 2.7.9" in text
    assert f"was rolled back to {running}" in text
    assert "no such instruction" in text
    assert_rolled_back(lab, running, before)


@pytest.mark.long
def test_the_next_run_completes_an_interrupted_rollback(lab: Lab, jwt: str, broken: str) -> None:
    running, before = versions(lab)[0], started(lab)
    killed = lab.kill_at(UPGRADE, lambda header, _: "Read the server's log" in header, "-e", broken, jwt=jwt)
    assert killed.returncode < 0, killed.output[-3000:]
    assert f"was rolled back to {running}" in refused(lab, jwt, "-e", broken)
    assert_rolled_back(lab, running, before)


def assert_rolled_back(lab: Lab, running: str, before: dict[str, str]) -> None:
    """Assert that all nodes run the old version, and that only one standby was restarted."""
    assert sealed(lab) == []
    assert versions(lab) == [running] * 3
    touched = [node for node, pid in started(lab).items() if pid != before[node]]
    assert len(touched) == 1, "only one node was restarted"
    assert lab.active() not in touched


@pytest.mark.long
def test_check_mode_prints_the_plan_and_changes_nothing(lab: Lab, jwt: str) -> None:
    running, before = versions(lab)[0], started(lab)
    run = upgraded(lab, jwt, "--check")
    assert all(re.search(rf"[123]\. {node}: ", run.text) for node in lab.nodes), run.output[-3000:]
    assert restarted(run) == []
    assert started(lab) == before
    assert versions(lab) == [running] * 3


def test_an_upgrade_loses_nothing_that_users_wrote(lab: Lab, jwt: str) -> None:
    before, active = started(lab), lab.active()
    # If both standbys' sites have a name, one name moves twice (docs/runbooks/upgrade-cluster.md). So move all to one site.
    standbys = [node.removeprefix("vault-") for node in lab.nodes if node != active]
    site = next(each for each in standbys if each not in held(lab))  # the site of a rolled back node is still held
    lab.play("operate/move-endpoint.yml", "-e", f"to={site}", jwt=jwt)
    bundle = lab.state / "unseal-bundle.json"
    kept = bundle.read_text()
    bundle.unlink()  # as on a controller without the bundle: the nodes' copies are used
    began = time.time()
    watched = Alerts(lab).watched() if MONITORED else nullcontext(set[str]())
    with Load(lab, rate=RATE, keep="upgrade.json") as load, watched as alerts:
        run = upgraded(lab, jwt)
    assert alerts == set(), "planned work causes no alert"
    assert bundle.read_text() == kept
    seen = load.assert_sound()
    assert seen.writes > 100 * RATE
    # On two busy cores, a change of the active node may take longer than the second after which clients retry. Then one
    # write and one read fail. bench/upgrade.py measures this without other load.
    assert seen.failed_with_retry.get("name", 0) <= 2, seen
    assert_served(seen)
    assert versions(lab) == [NEW] * 3
    assert sealed(lab) == []
    assert restarted(run)[-1] == active
    assert len(restarted(run)) == 3
    assert lab.active() != active
    assert not set(before.values()) & set(started(lab).values())
    assert set(moves(lab, began).values()) == {1}, "each name moves once, to an upgraded site"
    for node in lab.nodes:  # otherwise a later rollback could start an older server with newer data
        assert lab.ssh(node, "ls -d /run/openbao-started-before", check=False) == ""
    assert "restored to a temporary server and unsealed there" in run.text


@pytest.mark.long
def test_a_second_upgrade_changes_nothing(lab: Lab, jwt: str) -> None:
    again = upgraded(lab, jwt)
    assert "No restart is needed" in again.text
    assert again.recap("changed") == 0


@pytest.mark.long
def test_a_stopped_server_is_started_and_no_other_is_restarted(lab: Lab, jwt: str) -> None:
    before, active = started(lab), lab.active()
    stopped = next(node for node in lab.nodes if node != active)
    lab.ssh(stopped, "systemctl stop openbao")
    assert "No restart is needed" in upgraded(lab, jwt).text
    assert sealed(lab) == []
    assert {node for node, pid in started(lab).items() if pid != before[node]} == {stopped}


def test_only_the_operator_can_read_snapshots(lab: Lab) -> None:
    kept = list((lab.state / "snapshots").iterdir())
    assert kept
    assert {stat.S_IMODE(path.stat().st_mode) for path in kept} == {0o600}
    # Another story may be testing a snapshot at the same time.
    wait_for(lambda: not list(Path("/tmp").glob("snapshot-trial-*")), 60, "the end of all snapshot tests")


@pytest.mark.long
def test_a_downgrade_is_refused(lab: Lab, jwt: str) -> None:
    before = started(lab)
    assert "which is older" in refused(lab, jwt, "-e", f"vault_version={OLD}")
    assert started(lab) == before


@pytest.mark.long
def test_a_downgrade_of_a_stopped_server_is_refused(lab: Lab, jwt: str) -> None:
    stopped = next(node for node in lab.nodes if node != lab.active())
    newer = "2.99.0"
    lab.ssh(
        stopped,
        f"systemctl stop openbao; cp -a /opt/openbao/{NEW} /opt/openbao/{newer}; ln -sfn {newer} /opt/openbao/current",
    )
    before = started(lab)
    try:
        said = refused(lab, jwt)
        assert f"{stopped} runs OpenBao {newer} and vault_version is '{NEW}', which is older" in said
        assert {node for node, pid in started(lab).items() if pid != before[node]} == {stopped}
        assert sealed(lab) == []
    finally:
        lab.ssh(stopped, f"ln -sfn {NEW} /opt/openbao/current; systemctl restart openbao; rm -r /opt/openbao/{newer}")
        assert "No restart is needed" in upgraded(lab, jwt).text


@pytest.mark.long
def test_the_next_operator_continues_the_upgrade(lab: Lab, jwt: str) -> None:
    first = upgrade(lab, jwt, "-e", DEBUG, operators=("alice",))
    assert first.returncode == 0, first.output[-3000:]
    assert "1 more share" in first.text
    (waiting,) = sealed(lab)
    assert restarted(first) == [waiting]

    # Another run without enough shares changes nothing.
    again = upgrade(lab, jwt, "-e", DEBUG, operators=("alice",))
    assert again.returncode == 0, again.output[-3000:]
    assert sealed(lab) == [waiting]
    assert restarted(again) == []

    second = upgrade(lab, jwt, "-e", DEBUG, operators=("bob", "alice"))
    assert second.returncode == 0, second.output[-3000:]
    assert sealed(lab) == []
    assert waiting not in restarted(second)
    assert len(restarted(second)) == 2


@pytest.mark.parametrize(
    "task",
    [
        pytest.param("Restart the server, which seals it", marks=pytest.mark.long),
        pytest.param("Hold the site", marks=pytest.mark.long),
        pytest.param("Back up the running release and configuration", marks=pytest.mark.long),
        pytest.param("Wait until the server answers with the new release", marks=pytest.mark.long),
        pytest.param("Remove the backup of the previous release", marks=pytest.mark.long),
        pytest.param("Release the site", marks=pytest.mark.long),
    ],
)
def test_killed_and_run_again(lab: Lab, jwt: str, task: str) -> None:
    asked = "info" if "debug" in config(lab) else "debug"
    level = f"vault_server_log_level={asked}"
    homes = json.dumps({"vault_cluster_gnupg_homes": [str(lab.state / "gpg" / name) for name in ("alice", "bob")]})
    killed = lab.kill_at(UPGRADE, lambda header, _: task in header, "-e", homes, "-e", level, jwt=jwt)
    assert killed.returncode < 0, killed.output[-3000:]

    upgraded(lab, jwt, "-e", level)
    assert sealed(lab) == []
    assert "No restart is needed" in upgraded(lab, jwt, "-e", level).text
    assert [f'"{asked}"' in config(lab, node) for node in lab.nodes] == [True] * 3
    assert held(lab) == []


def held(lab: Lab) -> list[str]:
    report = json.loads(lab.ssh("vault-infn", "runuser -u endpoint-failover -- endpoint-failover status --json"))
    return [name for name, site in report["sites"].items() if site["hold"]]


def config(lab: Lab, node: str = "vault-infn") -> str:
    return lab.ssh(node, "grep log_level /etc/openbao/openbao.hcl")
