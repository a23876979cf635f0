"""The generic names of an inventory, as the role endpoint_failover validates them before anything is changed."""

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import dns.flags
import dns.message
import dns.rrset
import pytest
import yaml

from testkit.authority import Authority
from testkit.messages import Mentions
from testkit.paths import ROOT
from testkit.stand_ins import failover_servers

pytestmark = pytest.mark.long

NAMES = [{"name": "a.test"}, {"name": "b.test", "alias_of": "a.test", "port": 443}]
DYNDNS = {"endpoint_failover_dyndns_url": "https://dyndns.test/nic/update", "endpoint_secrets": {"a.test": "secret"}}


def play(directory: Path, tasks_from: str, **variables: Any) -> subprocess.CompletedProcess[str]:
    """Run an entry point of the role that changes nothing, with this machine as the only node."""
    Authority(directory)
    node = {
        "ansible_connection": "local",
        "ansible_python_interpreter": sys.executable,
        "site_name": "one",
        "vault_api_port": 8200,
        "vault_cluster_ca_file": str(directory / "ca.crt"),
        "endpoint_address": "192.0.2.1",
        "endpoint_names": NAMES,
    }
    task = {"ansible.builtin.import_role": {"name": "egi.secrets.endpoint_failover", "tasks_from": tasks_from}}
    (directory / "hosts.json").write_text(json.dumps({"vault": {"hosts": {"node": node | variables}}}))
    (directory / "play.yml").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": [task]}]))
    command = [str(Path(sys.executable).with_name("ansible-playbook")), "-i", "hosts.json", "play.yml"]
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections")}
    return subprocess.run(
        command, cwd=directory, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )


def test_without_dyndns_a_generic_name_needs_no_further_settings(tmp_path: Path) -> None:
    run = play(tmp_path, "preflight")
    assert run.returncode == 0, run.stdout + run.stderr


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({"endpoint_names": [{"name": "b.test", "alias_of": "c.test"}]}, "alias_of of b.test is 'c.test'"),
        ({"endpoint_names": [NAMES[0], {"name": "b.test", "alias_of": "a.test", "candidates": ["one"]}]}, "Remove its"),
        ({"endpoint_names": [NAMES[0], NAMES[0]]}, "has a.test more than once"),
        ({"endpoint_names": [{"name": "https://a.test"}]}, "Write a host name"),
        ({"endpoint_names": [{"name": "a.test", "alias": "b.test"}]}, "Supported parameters"),
        (DYNDNS | {"endpoint_secrets": {}}, "has no secret for a.test. Set"),
        (DYNDNS | {"endpoint_address": "127.0.1.1"}, "is a loopback address"),
        (DYNDNS | {"vault_cluster_ca_file": "/missing/ca.crt"}, "does not exist. Copy the file there"),
        (DYNDNS | {"endpoint_failover_mail_to": ["a@test", "o'neil@test"]}, "which cron refuses"),
        (DYNDNS, "servers of a.test is empty"),
    ],
)
def test_a_mistake_in_the_inventory_is_refused(tmp_path: Path, variables: dict[str, Any], expected: str) -> None:
    run = play(tmp_path, "preflight", **variables)
    assert run.returncode != 0
    assert expected in run.stdout, run.stdout + run.stderr


def test_a_name_that_is_a_cname_is_refused(tmp_path: Path) -> None:
    def cname(question: dns.message.Message) -> dns.message.Message:
        response = dns.message.make_response(question)
        response.flags |= dns.flags.AA
        response.answer.append(dns.rrset.from_text(question.question[0].name, 60, "IN", "CNAME", "other.test."))
        return response

    with failover_servers.DnsServer(cname) as server:
        dns_servers = [{"name": "ns", "address": server.address, "port": server.port}]
        run = play(tmp_path, "preflight", endpoint_failover_dns_servers=dns_servers, **DYNDNS)
    assert run.returncode != 0
    assert "a.test is a CNAME to other.test in DNS" in run.stdout, run.stdout + run.stderr
    assert "b.test is a CNAME" not in run.stdout


def test_the_example_asks_for_the_dyndns_variables_and_says_how_to_do_without(tmp_path: Path) -> None:
    example = yaml.safe_load((ROOT / "example/inventory/group_vars/all.yml").read_text().replace("example.org", "test"))
    asked = ("endpoint_failover_dyndns_url", "endpoint_failover_dns_servers", "endpoint_secrets")

    run = play(tmp_path, "preflight", **{name: example[name] for name in asked})

    assert run.returncode != 0
    assert run.stdout == Mentions("endpoint_secrets has no secret", "Without a DynDNS service, remove")
