"""What the last tasks of `unseal` and `site` say about a node that has missed a key rotation. All hosts are this machine."""

import json
import os
import subprocess
import sys
import time
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import takeover_record
from testkit.local.cluster.sequences import Steps
from testkit.local.cluster.three_nodes import NAMES, three_nodes
from testkit.local.plugins import run_plugin
from testkit.manual import Page
from testkit.paths import ROOT

pytestmark = pytest.mark.long

VOTER_TIMEOUT = 300


@pytest.fixture(scope="module")
def nodes(tmp_path_factory, authority, people):
    with three_nodes(tmp_path_factory.mktemp("missed"), authority, people) as running:
        yield running


def shell(nodes, command, token="", **variables):
    """Run a command in a directory with the inventory of the nodes. Return its exit code and its output."""
    home = nodes.cluster.directory
    hosts = {server.name: {"vault_api_address": server.url} for server in nodes.cluster.servers}
    common = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "service_zone": "bao.test"}
    common |= {"vault_connect_address": "127.0.0.1", "vault_cluster_ca_file": str(nodes.cluster.ca_file)}
    (home / "inventory").mkdir(exist_ok=True)
    (home / "inventory/hosts.yml").write_text(json.dumps({"vault": {"hosts": hosts, "vars": common | variables}}))
    (home / "inventory/defaults.yml").write_text("plugin: egi.secrets.defaults\n")
    environment = {"PATH": f"{Path(sys.executable).parent}:{os.defpath}", "HOME": str(home), "LC_ALL": "C.UTF-8"}
    environment["ANSIBLE_COLLECTIONS_PATH"] = str(ROOT / "collections")
    environment["VAULT_TOKEN"] = token
    done = subprocess.run(["bash", "-c", command], cwd=home, env=environment, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout + done.stderr


def play(nodes, *files, **variables):
    """Run task files of the role vault_cluster on unsealed nodes, and the check of the members after `submit-shares`."""
    home = nodes.cluster.directory
    tasks = [{"import_role": {"name": "egi.secrets.vault_cluster", "tasks_from": file}} for file in files]
    if "submit-shares" in files:
        tasks.insert(
            files.index("submit-shares") + 1, {"egi.secrets.validate": {"what": ["cluster.voters"]}, "run_once": True}
        )
    (home / "play.yml").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": tasks}]))
    paths = {"socket": f"{home}/{{{{ vault_node_id }}}}/bao.sock", "config_dir": str(home)}
    (home / "extra.yml").write_text(
        json.dumps({"__vault_cluster_profile": {"paths": paths, "api": {"generate_root_attempt": ""}}})
    )
    return shell(
        nodes,
        "ansible-playbook -i inventory -e @extra.yml play.yml",
        vault_cluster_preflight={
            "nodes": [{"name": name, "role": role, "sealed": False} for name, role in nodes.roles().items()]
        },
        vault_cluster_init={"bundle": "", "root_token": {}},
        vault_cluster_voter_timeout=VOTER_TIMEOUT,
        **variables,
    )


def test_a_healthy_cluster_needs_no_restart(nodes):
    code, output = play(nodes, "submit-shares", "next-step", vault_cluster_member={"server": {}})

    assert (code, "RESTART NEEDED" in output) == (0, False), output


def test_the_command_of_the_runbook_makes_a_node_step_down(nodes):
    active = nodes.active()
    command = (
        Page("docs/runbooks/damaged-node.md")
        .section("A disk is full")
        .block("step_down", {"vault-ifca": active})
        .splitlines()[-1]
    )

    code, output = shell(nodes, command, nodes.ceremony.root_token().reveal())

    assert (code, nodes.active() != active) == (0, True), output


def test_the_restart_is_named_before_and_after_an_election(nodes, monkeypatch):
    active, steps = nodes.active(), Steps(nodes)
    absent = min(set(NAMES) - {active})
    steps.stop(absent)
    steps.rotate()
    steps.wait()
    steps.back(absent)
    nodes.run_jobs()
    monkeypatch.setattr(takeover_record, "COPY", nodes.cluster[active].directory / "takeover.json")
    options = {"bundle": str(nodes.ceremony.bundle_file), "expected": list(NAMES), "timeout": 0}
    states = {name: run_plugin("member_state", socket=str(nodes.cluster[name].socket), **options).values for name in NAMES}

    code, output = play(nodes, "next-step", states=states, vault_cluster_member="{{ states[vault_node_id] }}")

    assert (code, f"RESTART NEEDED: {absent}." in output) == (0, True), output

    steps.cut(absent)
    nodes.wait(nodes.try_write, "a write")
    nodes.root().write("sys/step-down", {})
    nodes.wait(lambda: nodes.active_now() not in ("", active), "an election")
    nodes.network.cut.clear()
    began = time.monotonic()

    code, output = play(nodes, "read-member-state", "submit-shares")

    assert code == 2, output
    assert f"{absent} cannot become active" in output
    assert "Restart it with egi.secrets.operate.upgrade_cluster" in output
    assert time.monotonic() - began < VOTER_TIMEOUT
