"""Runs the preflight checks of the roles vault_server and vault_cluster."""

import hashlib
import json
import os
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from testkit.authority import Authority
from testkit.local.servers import free_ports
from testkit.paths import ROOT
from testkit.pgp_homes import PgpHome

SYSTEMD = "mkdir -p /run/systemd/system"
PASSED = "All checks have passed"
Check = Callable[..., str]


def release(file: Path, content: bytes) -> dict[str, str]:
    file.write_bytes(content)
    return {"vault_server_file": str(file), "vault_server_checksum": hashlib.sha256(content).hexdigest()}


@pytest.fixture
def check(tmp_path: Path, authority: Authority, people: dict[str, PgpHome]) -> Check:
    """Runs both preflights after a shell command, with more variables, and returns the output."""
    certificate, key = authority.issue("here.test", "down.test", "secrets.test")
    for name, home in people.items():
        (tmp_path / f"{name}.asc").write_bytes(home.gpg("--armor", "--export"))
    api, raft, ssh = free_ports(3)
    variables: dict[str, Any] = {
        "site_name": "{{ inventory_hostname }}",
        "vault_node_id": "{{ inventory_hostname }}",
        "vault_node_fqdn": "{{ inventory_hostname }}.test",
        "vault_api_port": api,
        "vault_cluster_port": raft,
        "vault_api_address": "https://{{ vault_node_fqdn }}:{{ vault_api_port }}",
        "vault_cluster_address": "https://{{ vault_node_fqdn }}:{{ vault_cluster_port }}",
        "vault_connect_address": "127.0.0.{{ 1 if inventory_hostname == 'here' else 2 }}",
        "ansible_python_interpreter": sys.executable,
        "vault_generic_names": ["secrets.test"],
        "hide_secrets": True,
        "vault_product": "openbao",
        "vault_version": "2.7.2",
        "vault_server_source": "file",
        "vault_server_tls_certificate_file": str(certificate),
        "vault_server_tls_key_file": str(key),
        "vault_server_tls_ca_file": str(authority.ca_file),
        "vault_cluster_name": "test",
        "vault_cluster_ca_file": str(authority.ca_file),
        "vault_cluster_bundle_file": str(tmp_path / "state/bundle.json"),
        "vault_cluster_operators": [{"name": name, "pgp_key_file": f"{tmp_path}/{name}.asc"} for name in people],
        "vault_cluster_root_token_operator": "alice",
    } | release(tmp_path / "bao", Path("/bin/true").read_bytes())
    hosts = {
        "here": {"ansible_connection": "local", "vault_peer_addresses": ["192.0.2.1"]},
        "down": {"ansible_host": "127.0.0.1", "ansible_port": ssh, "vault_peer_addresses": ["192.0.2.2"]},
    }
    tasks: list[dict[str, Any]] = [
        {"ansible.builtin.import_role": {"name": f"egi.secrets.{role}", "tasks_from": "preflight"}}
        for role in ("vault_cluster", "vault_server")
    ]
    tasks.append({"egi.secrets.show": {"msg": PASSED}})
    (tmp_path / "hosts.yml").write_text(json.dumps({"vault": {"hosts": hosts, "vars": variables}}))
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": tasks}]))
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "XDG_"))}
    environment |= {"ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"), "HOME": str(tmp_path)}

    def run(prepare: str = SYSTEMD, **more: object) -> str:
        script = f'ip link set lo up && mount -t tmpfs tmpfs /run && mount -t tmpfs tmpfs /srv && {prepare} && exec "$@"'
        command = ["unshare", "--user", "--map-root-user", "--mount", "--net", "sh", "-c", script, "sh"]
        command += [str(Path(sys.executable).with_name("ansible-playbook")), "-i", "hosts.yml", "play.yml"]
        result = subprocess.run(
            [*command, "-e", json.dumps(more)], env=environment, cwd=tmp_path, capture_output=True, text=True, check=False
        )
        return " ".join((result.stdout + result.stderr).split())

    return run
