"""Playbooks whose first member is down, with Ansible's default settings. The other members are this machine."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.integration.plugins import REPOSITORY
from tests.integration.servers import free_ports
from tests.system_programs import need


@pytest.fixture
def play(tmp_path):
    """Runs a playbook, and returns its exit code and its output."""
    need("ssh")
    down = {"ansible_host": "127.0.0.1", "ansible_port": free_ports(1)[0], "ansible_connection": "ssh"}
    variables = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}
    variables |= {"service_zone": "test", "vault_connect_address": "127.0.0.1", "vault_api_port": free_ports(1)[0]}
    variables |= {"endpoint_names": [], "vault_version": "2.7.2", "ansible_remote_tmp": str(tmp_path / "remote")}
    groups = {"vault": {"one": down, "two": {}, "three": {}}, "dyndns": {"names": down}, "spare": {"lost": down}}
    (tmp_path / "inventory").mkdir()
    inventory = {"all": {"vars": variables}} | {name: {"hosts": hosts} for name, hosts in groups.items()}
    (tmp_path / "inventory/hosts.yml").write_text(json.dumps(inventory))
    (tmp_path / "inventory/defaults.yml").write_text("plugin: egi.secrets.defaults\n")
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {"ANSIBLE_COLLECTIONS_PATH": str(REPOSITORY / "collections"), "HOME": str(tmp_path)}

    def run(*arguments):
        command = [Path(sys.executable).with_name("ansible-playbook"), "-i", "inventory", *arguments]
        result = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
        return result.returncode, " ".join((result.stdout + result.stderr).split())

    return run


def step(name):
    return {"import_role": {"name": "egi.secrets.reachability", "tasks_from": name}}


def test_later_plays_run_and_the_last_one_names_unreachable_and_failed_hosts(play, tmp_path):
    plays = [
        {"hosts": "vault:dyndns", "any_errors_fatal": True, "tasks": [step("main")]},
        {"hosts": "dyndns", "tasks": [{"raw": "true"}]},
        {"hosts": "vault", "tasks": [{"raw": "true", "run_once": True}, {"fail": {}, "when": "site_name == 'three'"}]},
        {"hosts": "vault:dyndns", "tasks": [step("report")]},
    ]
    (tmp_path / "play.yml").write_text(json.dumps([each | {"gather_facts": False} for each in plays]))

    code, output = play("play.yml")

    assert code == 4, output
    assert "NOT REACHED: one, names." in output
    assert "NOT FINISHED: three." in output


@pytest.mark.long
@pytest.mark.parametrize(
    ("command", "reason"),
    [
        ("site", "first installation"),
        ("deploy.vault", "first installation"),
        ("operate.rekey", "new keys"),
        ("operate.upgrade_cluster", "quorum"),
        ("operate.update_hosts", "quorum"),
        ("operate.recover_quorum -e lost=lost", "group spare"),
        ("operate.restore_cluster -e backup=file", "group spare"),
        ("migrate.move", "every new host"),
    ],
)
def test_a_refusal_names_the_host_the_reason_and_the_runbook(play, command, reason):
    code, output = play(*f"egi.secrets.{command} --check".split())  # so that a missing refusal cannot change this machine

    last_task = output.rpartition("TASK [")[2]
    assert code == 4, output
    for fragment in ("Nothing was changed", "cannot reach one", reason, "site-down.md#if-a-playbook-refuses"):
        assert fragment in last_task, output


@pytest.mark.long
def test_a_host_that_cannot_run_commands_stops_a_deployment(play, tmp_path):
    (tmp_path / "inventory/host_vars").mkdir()
    (tmp_path / "inventory/host_vars/two.yml").write_text("ansible_shell_executable: /bin/false")

    code, output = play("egi.secrets.deploy.check", "--limit", "two,three")

    assert code == 2, output
    assert "No command can be run on two" in output.rpartition("TASK [")[2]


@pytest.mark.long
@pytest.mark.parametrize("command", ["recover_quorum -e lost=lost", "restore_cluster -e backup=file"])
def test_a_recovery_refuses_a_limit_that_leaves_out_a_member(play, command):
    code, output = play(*f"egi.secrets.operate.{command} --check --limit !one".split())

    assert code != 0, output
    assert "these are missing: one" in output.rpartition("TASK [")[2], output


@pytest.mark.long
def test_an_audit_search_says_why_a_node_was_not_searched(play):
    _, output = play("egi.secrets.operate.ask_audit", "-e", "policy=default", "--limit", "one")

    assert "Connection refused" in output.partition("TASK [Combine the results")[2], output


@pytest.mark.long
@pytest.mark.parametrize(
    ("command", "message"),
    [
        ("migrate.move", "these are missing: one"),
        ("operate.remove_part -e part=heartbeats -e host=two", "part is 'heartbeats'"),
    ],
)
def test_a_limit_does_not_skip_the_first_checks(play, command, message):
    code, output = play(*f"egi.secrets.{command} --check --limit two,three".split())

    assert (code, message in output.rpartition("TASK [")[2]) == (2, True), output
