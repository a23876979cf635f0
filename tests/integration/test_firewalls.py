"""Firewalls on bare nodes. The nodes are addresses in a network namespace of the test."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.paths import ROOT
from testkit.system_programs import need, need_user_namespaces

PASSED = "The check has passed"
REJECT = "ip daddr 127.0.0.3 tcp dport 8201 reject"
BLOCKED_PORT_MESSAGE = "one cannot connect to two (127.0.0.3) on TCP port 8201 (vault_cluster_port)."
OURS = {"__vault_server_in_our_playbook": True}
STATES = """
import socket, sys
from plugins.module_utils.node import connections
connections._TIMEOUT = 0.3
listener = socket.create_server(("::", 1), family=socket.AF_INET6, dualstack_ipv6=True)
print(*connections.states([(sys.argv[1:], port) for port in range(1, 6)]))
"""


def run_behind_firewall(rules: str, *command: str | Path) -> str:
    """Run a command in a network with these rules, and return its output."""
    table = f"table inet site {{ chain input {{ type filter hook input priority 0; {rules}; }}; }}"
    need("nft")
    need("ip")
    need_user_namespaces()
    apart = ["unshare", "--user", "--map-root-user", "--net", "sh", "-c", 'ip link set lo up && nft "$0" && exec "$@"']
    environment = os.environ | {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}
    result = subprocess.run(
        [*apart, table, *command], cwd=ROOT, env=environment, capture_output=True, text=True, check=False
    )
    return " ".join((result.stdout + result.stderr).split())


def check(folder: Path, rules: str, **more: object) -> str:
    hosts = {name: {"vault_node_ipv4": [f"127.0.0.{last}"]} for last, name in enumerate(("one", "two", "down"), 2)}
    variables = {"service_zone": "test", "vault_connect_address": "{{ vault_node_ipv4[0] }}", "ansible_connection": "local"}
    task = {"ansible.builtin.import_role": {"name": "vault_server", "tasks_from": "check-connections"}}
    (folder / "inventory").mkdir()
    (folder / "inventory/defaults.yml").write_text("plugin: egi.secrets.defaults")
    (folder / "inventory/hosts.yml").write_text(json.dumps({"vault": {"hosts": hosts, "vars": variables}}))
    (folder / "play.yml").write_text(json.dumps([{"hosts": "one:two", "tasks": [task, {"debug": {"msg": PASSED}}]}]))
    all_variables = {
        "__vault_server_config_file": f"{folder}/server.hcl",
        "endpoint_names": [{"name": "a.test", "port": 443}],
    } | more
    ansible = Path(sys.executable).with_name("ansible-playbook")
    return run_behind_firewall(
        rules, ansible, "-i", folder / "inventory", folder / "play.yml", "-e", json.dumps(all_variables)
    )


@pytest.mark.parametrize("address", ["127.0.0.1", "::1"])
def test_a_closed_port_is_distinguished_from_a_firewalled_one(address):
    rules = "tcp dport 3 drop; tcp dport 4 reject; tcp dport 5 reject with icmpx admin-prohibited"
    assert run_behind_firewall(rules, sys.executable, "-c", STATES, address) == "open closed blocked blocked blocked"


@pytest.mark.long
def test_a_new_node_that_allows_only_ssh_stops_the_run(tmp_path):
    output = check(tmp_path, "ip daddr 127.0.0.3 tcp flags syn tcp dport != 22 drop", auto_unseal_enabled=True, **OURS)

    assert PASSED not in output
    assert "The controller cannot connect to two (127.0.0.3) on TCP port 8200" in output
    for port in (8200, 8201, 443, 8210):
        assert f"one cannot connect to two (127.0.0.3) on TCP port {port}" in output
    assert "connect to one" not in output


@pytest.mark.long
def test_a_member_that_is_down_is_not_blamed_on_a_firewall_and_a_wrong_ssh_port_is_reported(tmp_path):
    output = check(tmp_path, "ip daddr 127.0.0.4 drop")

    assert (PASSED in output, "cannot connect" in output) == (True, False), output
    assert "No SSH server responds at two (127.0.0.3) on TCP port 22 (backup_ssh_port)" in output


@pytest.mark.long
@pytest.mark.parametrize("joining", ["", "two"])
def test_blocked_port_on_installed_nodes_is_only_a_warning_unless_a_node_joins(tmp_path, joining):
    (tmp_path / "server.hcl").touch()

    output = check(tmp_path, REJECT, __vault_server_joining=joining, **OURS)

    assert (BLOCKED_PORT_MESSAGE in output, PASSED in output) == (True, not joining), output


@pytest.mark.long
def test_blocked_port_is_only_a_warning_in_a_custom_playbook(tmp_path):
    output = check(tmp_path, REJECT)

    assert (BLOCKED_PORT_MESSAGE in output, PASSED in output) == (True, True), output
