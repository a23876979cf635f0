"""The playbook unseal with --limit, on real servers. A script replaces `ssh`, and runs commands in a server's directory."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from ansible_collections.egi.secrets.plugins.module_utils import products
from testkit.local.servers import LOOPBACK
from testkit.paths import ROOT
from testkit.system_programs import need_user_namespaces

pytestmark = pytest.mark.long

HERE = "/proc/self/cwd"
SCRIPTS = {
    "ssh": 'cd "${0%/*}"; for command; do :; done; PATH=$PWD:$PATH exec unshare --map-root-user sh -c "$command"',
    "no-ssh": "echo 'ssh: No route to host' >&2; exit 255",
    "systemctl": "printf 'LoadState=loaded\\nActiveState=active\\nMainPID=%s\\n' $PPID",
}


@pytest.fixture
def ceremony(unsealed):
    return unsealed


@pytest.fixture
def unseal(ceremony, tmp_path):
    """Runs the playbook with enough shares, and returns its exit code and its output."""
    need_user_namespaces()
    profile = products.product_profile("openbao")
    paths = {name: f"{HERE}/{name}" for name in profile["paths"]}
    profile["paths"] = paths | {"config_dir": HERE, "data_dir": f"{HERE}/raft", "socket": f"{HERE}/bao.sock"}
    variables = {
        "ansible_host": LOOPBACK,
        "ansible_become": False,
        "ansible_pipelining": True,
        "ansible_python_interpreter": sys.executable,
        "service_zone": "bao.test",
        "endpoint_names": [],
        "vault_version": "2.7.2",
        "vault_connect_address": LOOPBACK,
        "vault_server_data_dir": f"{HERE}/raft",
        "vault_cluster_name": "test",
        "vault_cluster_ca_file": str(ceremony.cluster.ca_file),
        "vault_cluster_bundle_file": str(ceremony.bundle_file),
        "vault_cluster_operators": ceremony.operators,
        "vault_cluster_gnupg_homes": ceremony.homes("alice", "bob"),
    }
    for server in ceremony.cluster.servers:
        for name, script in SCRIPTS.items():
            (server.directory / name).write_text(f"#!/bin/sh\n{script}\n")
            (server.directory / name).chmod(0o700)
    (tmp_path / "inventory").mkdir()
    (tmp_path / "inventory/defaults.yml").write_text("plugin: egi.secrets.defaults\n")
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {"ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"), "HOME": str(tmp_path)}

    internal = {
        "__vault_server_profile": profile,
        "__vault_server_paths": profile["paths"],
        "__vault_cluster_profile": profile,
    }

    def run(limit, without_ssh=(), playbook="egi.secrets.operate.unseal", arguments=()):
        hosts = {
            server.name: {
                "vault_api_port": server.port,
                "vault_cluster_port": server.cluster_port,
                "ansible_ssh_executable": str(server.directory / ("no-ssh" if server.name in without_ssh else "ssh")),
            }
            for server in ceremony.cluster.servers
        }
        (tmp_path / "inventory/hosts.yml").write_text(json.dumps({"vault": {"hosts": hosts, "vars": variables}}))
        result = subprocess.run(
            [Path(sys.executable).with_name("ansible-playbook"), "-i", "inventory", playbook, *arguments,
             "--limit", limit, "-e", json.dumps(internal)],
            cwd=tmp_path, env=environment, capture_output=True, text=True, check=False,
        )  # fmt: skip
        return result.returncode, " ".join((result.stdout + result.stderr).split())

    return run


def recover_on_n1(ceremony):
    """Make n1 the only voter, as recover_quorum does. The other servers return with their old data."""
    cluster, survivor = ceremony.cluster, ceremony.cluster["n1"]
    cluster.stop()
    peers = [{"id": "n1", "address": f"{LOOPBACK}:{survivor.cluster_port}", "non_voter": False}]
    (survivor.directory / "raft/raft/peers.json").write_text(json.dumps(peers))
    shutil.copy(ROOT / "tests/samples/recovery/recovery.json", survivor.directory)
    cluster.start()
    assert ceremony.unseal("alice", "bob", nodes=[survivor.argument]).succeeded()["active"] == "n1"


def assert_refused(ceremony, code, output):
    statuses = [ceremony.api(ceremony.cluster[name]).seal_status() for name in ("n2", "n3")]
    assert [(status.sealed, status.progress) for status in statuses] == [(True, 0)] * 2, output
    assert (code, "The quorum was recovered" in output, "without n2, n3," in output) == (2, True, True), output


def test_lost_members_get_no_share_while_the_survivor_is_active(ceremony, unseal):
    recover_on_n1(ceremony)

    assert_refused(ceremony, *unseal("n2", without_ssh=["n1", "n3"]))


def test_lost_members_get_no_share_while_the_survivor_is_sealed(ceremony, unseal):
    recover_on_n1(ceremony)
    ceremony.cluster["n1"].restart()

    for limit in ("n2", "n1"):
        assert_refused(ceremony, *unseal(limit))


def test_a_deployment_does_not_start_a_lost_member(ceremony, unseal, tmp_path):
    guard = {"ansible.builtin.import_role": {"name": "egi.secrets.vault_server", "tasks_from": "check-members"}}
    (tmp_path / "guard.yml").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": [guard]}]))
    code, output = unseal("n2", without_ssh=["n3"], playbook="guard.yml")
    assert code == 0, output
    recover_on_n1(ceremony)

    code, output = unseal("n2", without_ssh=["n3"], playbook="guard.yml")

    assert (code, "without n2, according to n1" in output) == (2, True), output


def test_the_first_step_of_site_refuses_an_inventory_from_before_a_recovery(ceremony, unseal, tmp_path):
    """Later steps change the DNS servers. The run skips the checks before this one, which need real hosts."""
    first = yaml.safe_load((ROOT / "playbooks/site.yml").read_text())[0]
    file = first["ansible.builtin.import_playbook"]
    first["ansible.builtin.import_playbook"] = "egi.secrets." + file.removesuffix(".yml").replace("/", ".")
    (tmp_path / "first.yml").write_text(json.dumps([first]))
    recover_on_n1(ceremony)

    start = ["--start-at-task", "Compare the members with the inventory"]
    code, output = unseal("vault", playbook="first.yml", arguments=start)

    assert (code, "The quorum was recovered" in output) == (2, True), output


@pytest.mark.parametrize("stopped", [False, True], ids=["sealed", "stopped"])
def test_a_deployment_does_not_start_lost_members_while_only_the_survivors_api_responds(ceremony, unseal, tmp_path, stopped):
    guard = {"ansible.builtin.import_role": {"name": "egi.secrets.vault_server", "tasks_from": "check-members"}}
    (tmp_path / "guard.yml").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": [guard]}]))
    recover_on_n1(ceremony)
    for name in ("n2", "n3") if stopped else ():
        ceremony.cluster[name].kill()
        (ceremony.cluster[name].directory / "systemctl").write_text("#!/bin/sh\nprintf 'LoadState=loaded\\nMainPID=0\\n'\n")

    code, output = unseal("n2,n3", without_ssh=["n1"], playbook="guard.yml")

    assert (code, "without n2, n3, according to n1" in output) == (2, True), output
    ceremony.cluster["n1"].restart()  # without an active node, nothing shows a recovery
    code, output = unseal("n2,n3", without_ssh=["n1"], playbook="guard.yml")
    assert code == 0, output


def test_a_run_on_one_standby_unseals_it_and_a_member_without_ssh(ceremony, unseal):
    selected, other = [server for server in ceremony.cluster.servers if ceremony.api(server).health().role == "standby"]

    for sealed in (selected, other):
        sealed.restart()
        code, output = unseal(selected.name, without_ssh=[other.name])

        assert (code, ceremony.api(sealed).seal_status().sealed) == (0, False), output
        assert other.name in output.partition("EXCLUDED by --limit")[2]
