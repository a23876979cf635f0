"""Playbooks of the optional components refuse wrong settings before they connect to a host."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.paths import ROOT

# The files of a lab that its inventory reads.
KEYS = ["dns/transfer.key", "dns/update-services.lab.test.key", "dns/update-egi.lab.test.key"]
KEYS += ["dyndns/vault.services.lab.test.secret", "dyndns/secrets.egi.lab.test.secret"]
TEAM = {
    "name": "infra",
    "members": [{"name": "ada", "subject": "ada@egi.eu"}],
    "hosts": [{"name": "vm", "addresses": ["192.0.2.1"]}],
}

pytestmark = pytest.mark.long


@pytest.fixture
def refusal(tmp_path):
    """Runs a playbook with the lab's inventory, which must fail and not call the mock ssh. Returns the output."""
    ssh, called = tmp_path / "ssh", tmp_path / "called"
    ssh.write_text(f"#!/bin/sh\ntouch {called}\nexit 255\n")
    ssh.chmod(0o755)
    (tmp_path / "team.yml").write_text("team_hosts: {hosts: {vm: }}")
    for name in KEYS:
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text("k" * 43 + "=")
    environment = os.environ | {"ANSIBLE_SSH_EXECUTABLE": str(ssh), "LAB_NAME": "none", "LAB_HOSTS": "dns,dyndns"}

    def run(playbook, *options, **variables):
        all_variables = {"lab_state_dir": str(tmp_path), "vault_node_ipv4": ["192.0.2.1"]} | variables
        ansible = [Path(sys.executable).with_name("ansible-playbook"), "-i", "inventories/lab", "-i", tmp_path / "team.yml"]
        result = subprocess.run(
            [*ansible, "-e", json.dumps(all_variables), *options, playbook],
            env=environment, cwd=ROOT, text=True, check=False,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
        )  # fmt: skip
        assert (result.returncode, called.exists()) == (2, False), result.stdout
        return " ".join(result.stdout.split())

    return run


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({"dns_server_kind": "primary"}, "Exactly one host must be the primary (dns_server_kind is primary, primary)"),
        ({"dns_server_transfer_key": "short"}, "The TSIG key transfer is not 32 bytes in base64"),
        ({"dns_server_zones": [{"name": "services.lab.test", "names": ["a.b.test"]}]}, "a.b.test is not in the zone"),
    ],
)
def test_invalid_dns_settings_are_refused(refusal, variables, expected):
    assert expected in refusal("egi.secrets.deploy.dns", **variables)


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({"dyndns_server_secrets": {}}, "no secret for secrets.egi.lab.test, vault.services.lab.test"),
        (
            {"dyndns_server_domains": [{"name": "lab.test", "primary": "192.0.2.1", "hosts": ["a.b.lab.test"]}]},
            "has no key for lab.test",
        ),
    ],
)
def test_invalid_dyndns_settings_are_refused(refusal, variables, expected):
    assert expected in refusal("egi.secrets.deploy.dyndns", **variables)


def test_invalid_settings_of_alertmanager_are_refused_before_the_nodes_are_changed(refusal, tmp_path):
    (tmp_path / "team.yml").write_text("monitoring: {hosts: {vm: }}")
    output = refusal("egi.secrets.deploy.monitoring", monitoring_server_smtp="localhost")
    assert "Set it to a host with its port" in output


def test_a_root_password_without_readers_is_refused(refusal):
    output = refusal("egi.secrets.deploy.teams", "--limit", "vm", team_secrets_teams=[TEAM | {"root_readers": []}])
    assert "Nobody could read the new root password" in output


def test_revoking_the_key_of_an_unknown_node_is_refused(refusal):
    assert "Name the host whose disk was stolen" in refusal("egi.secrets.operate.revoke_node_key", node="vault-none")


def test_ambiguous_subject_patterns_are_refused(refusal, tmp_path):
    (tmp_path / "team.yml").write_text("user_dns: {hosts: {names-iisas: }}")
    task = {"import_role": {"name": "egi.secrets.vault_config", "tasks_from": "preflight"}}
    (tmp_path / "preflight.yml").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": [task]}]))
    variables = {"vault_product": "vault", "vault_config_subjects": ["*-*-*-*-*"], "vault_config_older_folders": True}
    variables |= {"vault_config_user_claim": "voperson_id", "vault_config_web_client_secret": "for this test"}
    fragments = [
        "With UUIDs in vault_config_subjects on HashiCorp",
        "With vault_config_older_folders",
        "identifies users by sub",
    ]

    for change, expected in [({}, 3), ({"vault_config_plain_subjects": True}, 1), ({"vault_product": "openbao"}, 1)]:
        output = refusal(tmp_path / "preflight.yml", **variables | change)
        assert [fragment for fragment in fragments if fragment in output] == fragments[-expected:], output
