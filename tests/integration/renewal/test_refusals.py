"""What the playbooks refuse for nodes that renew their own certificates. The node is this machine."""

import json
import os
import socket
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.authority import Authority
from testkit.local.playbooks.preflight import PASSED, Check, check
from testkit.local.servers import LOOPBACK, free_ports
from testkit.messages import Mentions
from testkit.paths import ROOT

__all__ = ["check"]  # fixture
pytestmark = pytest.mark.long
NO_FILES = {"vault_server_tls_certificate_file": "/missing.crt", "vault_server_tls_key_file": "/missing.key"}
ACME = NO_FILES | {"vault_server_tls_source": "acme", "node_certificate_acme_directory": "https://ca.test/directory"}
OWN = NO_FILES | {
    "vault_server_tls_source": "node",
    "node_certificate_file": "/srv/crt",
    "node_certificate_key_file": "/srv/key",
}


def play(directory: Path, entry_point: str, variables: dict[str, object], *before: str) -> str:
    """Run an entry point of the role on this machine, and return the output."""
    task = {"ansible.builtin.include_role": {"name": "egi.secrets.node_certificate", "tasks_from": entry_point}}
    host = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "site_name": "here"}
    (directory / "hosts.yml").write_text(json.dumps({"vault": {"hosts": {"here": host | variables}}}))
    end = {"egi.secrets.end_run": {}, "run_once": True}
    (directory / "play.yml").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": [task, end]}]))
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {"ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"), "HOME": str(directory)}
    command = [*before, str(Path(sys.executable).with_name("ansible-playbook")), "-i", "hosts.yml", "play.yml"]
    result = subprocess.run(command, env=environment, cwd=directory, capture_output=True, text=True, check=False)
    return " ".join((result.stdout + result.stderr).split())


def test_the_preflight_needs_no_certificate_in_the_inventory(check: Check) -> None:
    output = check(**ACME, node_certificate_http=False)
    assert PASSED in output, output


def test_the_preflight_refuses_missing_files_of_the_sites_client(check: Check) -> None:
    output = check(**OWN)
    assert "here does not have /srv/crt and /srv/key" in output, output
    assert PASSED not in output


def test_the_preflight_still_checks_the_ca_file(check: Check, authority: Authority) -> None:
    output = check(**ACME, vault_server_tls_ca_file=str(authority.issue("no-root.test")[0]))
    assert "which is not self-signed" in output, output
    assert PASSED not in output


def test_the_preflight_refuses_another_server_on_port_80(tmp_path: Path) -> None:
    holder = "import socket, subprocess, sys; held = socket.create_server(('', 80)); subprocess.run(sys.argv[1:])"
    own_network = ("unshare", "--user", "--map-root-user", "--net", sys.executable, "-c", holder)
    output = play(tmp_path, "preflight", {**ACME, "vault_product": "openbao"}, *own_network)
    assert output == Mentions("on here uses port 80,", ": python"), output


@pytest.mark.parametrize(("responds", "take", "moved"), [(True, False, False), (True, True, True), (False, False, True)])
def test_a_new_cluster_does_not_take_a_generic_name_from_a_running_host(
    tmp_path: Path, responds: bool, take: bool, moved: bool
) -> None:
    """There is no DynDNS service, so the task that moves names sends nothing."""
    used, unused = free_ports(2)
    variables: dict[str, object] = {
        "endpoint_failover_names": [{"name": "localhost", "port": used if responds else unused}],
        "endpoint_address": LOOPBACK,
        "node_certificate_take_names": take,
    }
    with socket.create_server((LOOPBACK, used)):
        output = play(tmp_path, "point-names", variables)
    assert "failed=0" in output, output
    assert ("endpoint_failover : Point the generic names at the node" in output) is moved
    assert ("A host responds at localhost" in output) is not moved


def test_the_run_fails_at_its_end_if_the_names_cannot_be_taken(tmp_path: Path) -> None:
    Authority(tmp_path)
    (closed,) = free_ports(1)
    variables: dict[str, object] = {
        "endpoint_failover_names": [{"name": "a.test"}],
        "endpoint_failover_dyndns_url": f"https://{LOOPBACK}:{closed}/nic/update",
        "endpoint_failover_dns_servers": [{"name": "ns", "address": LOOPBACK, "port": closed}],
        "endpoint_secrets": {"a.test": "secret"},
        "endpoint_address": LOOPBACK,
        "vault_api_port": 8200,
        "vault_cluster_ca_file": str(tmp_path / "ca.crt"),
        "node_certificate_take_names": True,
    }
    output = play(tmp_path, "point-names", variables)
    assert output == Mentions("The generic names were NOT taken. a.test was not moved", "failed=1"), output
