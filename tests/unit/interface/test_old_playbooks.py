"""Playbooks written for release 3a9f7d2 still work. The tests run real Ansible against unreachable hosts."""

from __future__ import annotations

import json
import os
import re
import socket
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tests.integration.servers import Authority
from tests.inventories import ROOT

OLD_ENTRY_POINTS = [
    (file.parents[1].name, file.stem)
    for file in ROOT.glob("roles/*/tasks/*.yml")
    if file.read_text().startswith("# Old name")
]
NODES = "{{ ['one'] | map('extract', hostvars) | api_nodes }}"
CONNECTION = {"nodes": NODES, "ca_file": "{{ vault_cluster_ca_file }}", "timeout": 0.5}


def play(place, plays, *arguments):
    """Run plays on two hosts. Their SSH is a program that reports an unreachable host, and their API refuses connections."""
    (place / "ssh").write_text("#!/bin/sh\nexit 255\n")
    (place / "ssh").chmod(0o755)
    (place / "playbook.yml").write_text(json.dumps(plays))
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        variables = {
            "ansible_ssh_executable": str(place / "ssh"),
            "ansible_ssh_retries": 0,
            "hide_secrets": True,
            "vault_product": "openbao",
            "vault_node_id": "{{ inventory_hostname }}",
            "vault_api_address": f"https://node.test:{closed.getsockname()[1]}",
            "vault_api_port": 8200,
            "vault_cluster_port": 8201,
            "vault_node_fqdn": "node.test",
            "vault_version": "2.7.2",
            "vault_connect_address": "127.0.0.1",
            "vault_cluster_ca_file": str(Authority(place).ca_file),
        }
        (place / "hosts.yml").write_text(json.dumps({"vault": {"hosts": {"one": {}, "two": {}}, "vars": variables}}))
        return subprocess.run(
            [Path(sys.executable).with_name("ansible-playbook"), "-i", "hosts.yml", "playbook.yml", *arguments],
            cwd=place,
            env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "VAULT_TOKEN": "", "OIDC_ACCESS_TOKEN": ""},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )


def test_old_variables_modules_filters_and_entry_points_work_and_warn(tmp_path):
    (tmp_path / "a.secret").write_text("value\n")
    on_controller = {"delegate_to": "localhost", "vars": {"ansible_python_interpreter": sys.executable}}
    member = {"socket": str(tmp_path / "socket"), "bundle": str(tmp_path / "bundle"), "expected": [], "timeout": 0}
    tasks = [
        {"ansible.builtin.assert": {"that": "not lookup('egi.secrets.has_login')"}},
        {"ansible.builtin.set_fact": {"vault_config_jwt": "a-token-that-nobody-may-see"}},
        {"ansible.builtin.assert": {"that": "lookup('egi.secrets.has_login')"}},
        {"ansible.builtin.assert": {"that": f"['a'] | secrets_of('{tmp_path}/%s.secret') == {{'a': 'value'}}"}},
        {"vault_clocks": CONNECTION, "register": "read", "failed_when": "read.clocks != {}", **on_controller},
        {"egi.secrets.vault_clocks": CONNECTION, "register": "read", "failed_when": "read.clocks != {}"},
        {"host_files": {"files": [{"path": str(tmp_path / "a.secret"), "state": "absent"}]}, **on_controller},
        {"vault_cluster_member": member, "register": "read", "failed_when": "read.settled", **on_controller},
    ]
    members = [{"ansible.builtin.import_role": {"name": "vault_cluster", "tasks_from": "all-members"}}]
    cluster = {"vault_cluster_name": "test", "vault_cluster_bundle_file": "b", "vault_cluster_root_token_operator": "a"}

    run = play(tmp_path, [{"hosts": "one", "tasks": tasks}, {"hosts": "vault", "vars": cluster, "tasks": members}])

    assert run.returncode == 0, run.stdout
    assert not (tmp_path / "a.secret").exists()
    assert "nobody-may-see" not in run.stdout
    warned = dict(re.findall(r"\[WARNING\]: Old name: (.+?)\. It still works\. Use (.+?)\. See", run.stdout))
    assert warned == {
        "the variable vault_config_jwt": "the environment variable OIDC_ACCESS_TOKEN",
        "the filter secrets_of": "egi.secrets.secrets_of",
        "the filter api_nodes": "the option members of the modules",
        "the module vault_clocks": "egi.secrets.clocks",
        "the module vault_cluster_member": "egi.secrets.member_state",
        "the module host_files": "egi.secrets.host_files",
        "the entry point all-members of the role vault_cluster": "the entry point require-all-members",
    }


def test_roles_fail_their_checks_if_hosts_are_unreachable(tmp_path):
    def tried(role):
        include = {"ansible.builtin.include_role": {"name": role}}
        report = {"ansible.builtin.debug": {"msg": f"{role} failed"}}
        return {"hosts": "one", "tasks": [{"block": [include], "rescue": [report]}]}

    run = play(tmp_path, [tried("rolling_restart"), {"hosts": "vault", "roles": ["membership"]}])

    assert "This needs every member, but these are missing: two" in run.stdout
    assert "rolling_restart failed" in run.stdout
    assert "No host of the group vault can be reached by SSH" in run.stdout
    assert run.returncode != 0


@pytest.mark.long
def test_ansible_finds_all_old_entry_points_and_short_names(tmp_path):
    tasks = [{"ansible.builtin.import_role": {"name": role, "tasks_from": name}} for role, name in OLD_ENTRY_POINTS]
    tasks += [{file.stem: {}} for file in ROOT.glob("meta/short_names/action/*.py") if file.is_symlink()]

    run = play(tmp_path, [{"hosts": "vault", "roles": ["rolling_restart", "membership"], "tasks": tasks}], "--syntax-check")

    assert len(OLD_ENTRY_POINTS) >= 17
    assert run.returncode == 0, run.stdout


def test_no_role_is_empty():
    """Ansible runs a role without tasks/main.yml, and reports success."""
    files = [role / "tasks/main.yml" for role in (ROOT / "roles").iterdir()]

    assert [file for file in files if not (file.is_file() and yaml.safe_load(file.read_text()))] == []


# Only a playbook knows its options, and only our own playbooks record the checkout or stop because of it.
ONLY_IN_PLAYBOOKS = ("egi.secrets.check_input", "egi.secrets.applied_inventory")


def as_in_role(value, role):
    """Convert playbook tasks to the form used inside the role: import_role of that role becomes import_tasks, and so on."""
    if isinstance(value, list):
        shared = [each for each in value if not (isinstance(each, dict) and each.keys() & ONLY_IN_PLAYBOOKS)]
        return [as_in_role(each, role) for each in shared]
    if not isinstance(value, dict):
        return value
    task = {key: as_in_role(each, role) for key, each in value.items()}
    for how in ("ansible.builtin.import", "ansible.builtin.include"):
        if task.get(f"{how}_role", {}).get("name") == role:
            task[f"{how}_tasks"] = f"{task.pop(f'{how}_role')['tasks_from']}.yml"
    return task


@pytest.mark.parametrize(
    ("playbook", "number", "role", "entry_point"),
    [
        ("upgrade_cluster", 0, "rolling_restart", "main"),
        ("replace_site", 0, "membership", "look"),
        ("replace_site", 1, "membership", "main"),
        ("generate_root", 0, "vault_cluster", "generate_root"),
        ("discard_root", 0, "vault_cluster", "discard_root"),
    ],
)
def test_a_role_runs_the_same_steps_as_its_playbook(playbook, number, role, entry_point):
    """The Molecule scenarios run only the playbooks."""
    steps = as_in_role(yaml.safe_load((ROOT / f"playbooks/operate/{playbook}.yml").read_text())[number]["tasks"], role)
    tasks = yaml.safe_load((ROOT / f"roles/{role}/tasks/{entry_point}.yml").read_text())

    assert (tasks[-1]["block"] if entry_point == "main" else tasks[-len(steps) :]) == steps
