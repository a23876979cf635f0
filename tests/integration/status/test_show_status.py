"""The whole playbook show_status.yml, with the inventory of the lab and hosts that cannot be reached."""

import json
import os
import stat
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.paths import ROOT

NOWHERE = {"ansible_host": "127.0.0.1", "ansible_port": 1, "vault_connect_address": "127.0.0.1"}


def show(directory: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    """Run the playbook in a directory."""
    (directory / "ca.crt").touch()
    variables = NOWHERE | {
        "vault_cluster_ca_file": str(directory / "ca.crt"),
        "vault_cluster_bundle_file": str(directory / "b"),
    }
    return subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", ROOT / "inventories/lab",
         ROOT / "playbooks/operate/show_status.yml", "-e", json.dumps(variables), *arguments],
        cwd=directory, capture_output=True, text=True, check=False,
        env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_SSH_RETRIES": "0", "VAULT_TOKEN": "",
             "OIDC_ACCESS_TOKEN": ""},
    )  # fmt: skip


@pytest.mark.long
def test_json_is_written_to_the_given_file(tmp_path: Path) -> None:
    """One node cannot be reached, sudo fails on the second one, and the third one is excluded."""
    refused = {"ansible_connection": "local", "ansible_become_user": "nobody", "ansible_become_exe": "/bin/false"}
    (tmp_path / "refused.yml").write_text(json.dumps({"vault": {"hosts": {"vault-infn": refused}}}))
    run = show(tmp_path, "-i", "refused.yml", "-e", "output=json output_file=other.json", "--limit", "vault-infn:vault-ifca")
    assert run.returncode == 2, run.stdout + run.stderr
    found = json.loads((tmp_path / "other.json").read_text())
    states = {"vault-ifca": "unreachable", "vault-infn": "failed", "vault-iisas": "not asked"}
    assert {node["node"]: node["state"] for node in found["nodes"]} == states
    assert [
        finding["what"] for finding in found["todo"] if "The state of vault-infn could not be read" in finding["what"]
    ] != []
    assert "Only a part of the service was checked" in found["notes"][0]
    assert found["configuration"] == "Configuration: not compared, no node is active."
    assert stat.S_IMODE((tmp_path / "other.json").stat().st_mode) == 0o600
    assert f"See {tmp_path}/other.json." in run.stdout


@pytest.mark.long
def test_the_error_of_sudo_is_shown_with_its_remedy(tmp_path: Path) -> None:
    refusal = "sudo: sorry, you must have a tty to run sudo"
    for name, script in {"ssh": 'exec sh -c "${@: -1}"', "sudo": f"echo '{refusal}' >&2; exit 1"}.items():
        (tmp_path / name).write_text(f"#!/bin/bash\n{script}\n")
        (tmp_path / name).chmod(0o755)
    programs = f"ansible_ssh_executable={tmp_path}/ssh ansible_become_exe={tmp_path}/sudo"

    run = show(tmp_path, "-e", f"output=json {programs}", "--limit", "vault-infn")

    assert run.returncode == 2, run.stdout + run.stderr
    todo = json.loads((tmp_path / "status.json").read_text())["todo"]
    (finding,) = [each["what"] for each in todo if each["check"] == "NodeNotRead"]
    assert refusal in finding
    assert "!requiretty" in finding


@pytest.mark.long
def test_unknown_addresses_do_not_prevent_the_rest_of_the_status(tmp_path: Path) -> None:
    here = {
        "ansible_connection": "local",
        "ansible_become": False,
        "vault_peer_addresses": "{{ lookup('file', '/nowhere') }}",
    }
    run = show(tmp_path, "-e", "output=json", "-e", json.dumps(here), "--limit", "vault-infn")
    assert run.returncode == 2, run.stdout + run.stderr
    found = json.loads((tmp_path / "status.json").read_text())
    assert {node["node"]: node["state"] for node in found["nodes"]}["vault-infn"] == "stopped"
    (finding,) = [finding for finding in found["todo"] if "Firewalls could not be compared" in finding["what"]]
    assert "/nowhere" in finding["what"]
    assert finding["runbook"] == "docs/runbooks/stand-up.md"


@pytest.mark.long
def test_declared_components_that_do_not_run_are_problems(tmp_path: Path) -> None:
    here = {"ansible_connection": "local", "ansible_become": False, "team_secrets_teams": [{"name": "infra"}]}
    run = show(tmp_path, "-e", "output=json auto_unseal_enabled=true", "-e", json.dumps(here), "--limit", "vault-infn")
    assert "auto-unseal does not run on vault-infn" in run.stdout
    assert "vault-infn does not watch the secrets of teams" in run.stdout


def test_unknown_output_format_is_refused_before_any_node_is_read(tmp_path: Path) -> None:
    run = show(tmp_path, "-v", "-e", "output=jsno")
    assert "output is 'jsno'. Set -e output=screen or -e output=json." in run.stdout
    assert "Read the server" not in run.stdout, "no node is read"


@pytest.mark.long
def test_without_a_dyndns_service_the_controller_finds_where_a_name_points(tmp_path: Path) -> None:
    address = "192.0.2.2"  # also the generic name, so that no DNS server is asked
    (tmp_path / "site.yml").write_text(json.dumps({"vault": {"hosts": {"vault-infn": {"endpoint_address": address}}}}))
    variables = {"endpoint_failover_dyndns_url": "", "endpoint_failover_names": [{"name": address}], "output": "json"}

    run = show(tmp_path, "-i", "site.yml", "-e", json.dumps(variables))

    found = json.loads((tmp_path / "status.json").read_text())
    failover, backups = found["notes"][-2:]
    assert (found["served"], f"{address} is at infn" in failover) == (False, True), run.stdout
    assert "Only the nodes store backups" in backups
