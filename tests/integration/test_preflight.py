"""What vault_server and vault_cluster refuse before anything changes, with Ansible's default settings.

The node is this machine, with its own network, /run and /srv. A second node cannot be reached.
"""

import hashlib
import json
import os
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.authority import Authority
from tests.integration.programs.test_backup import bundle_of
from tests.integration.servers import free_ports
from tests.pgp_homes import PgpHome

pytestmark = pytest.mark.long

ROOT = Path(__file__).resolve().parents[2]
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


def test_a_bare_host_passes_while_another_one_is_down(check: Check, tmp_path: Path) -> None:
    output = check()

    assert PASSED in output, output
    assert list(tmp_path.glob(".cache/egi-secrets/releases/openbao/2.7.2/*/bao")) != []
    assert not (tmp_path / "state").exists()


@pytest.mark.parametrize(
    ("prepare", "more", "expected"),
    [
        ("true", {}, "here has no systemd. Supported: Debian 12"),
        (f"{SYSTEMD} /srv/vault/data && touch /srv/vault/data/vault.db", {}, "did not install: /srv/vault/data."),
        (SYSTEMD, {"vault_cluster_threshold": 4}, "vault_cluster_threshold is 4"),
        (SYSTEMD, {"vault_cluster_key_min_days": 9999}, "vault_cluster_key_min_days is 9999"),
        (SYSTEMD, {"vault_cluster_root_token_operator": "nobody"}, "vault_cluster_root_token_operator is 'nobody'"),
        (SYSTEMD, {"vault_cluster_ca_file": "/missing.crt"}, "/missing.crt"),
        (SYSTEMD, {"vault_product": "valut"}, "valut"),
        (SYSTEMD, {"vault_server_checksum": "0" * 64}, f"expected {'0' * 64}"),
        (SYSTEMD, {"vault_server_tls_certificate_file": "/no.crt"}, "vault_server_tls_certificate_file (/no.crt)"),
        (SYSTEMD, {"vault_server_tls_key_file": "/srv"}, "vault_server_tls_key_file (/srv)"),
        (SYSTEMD, {"vault_node_fqdn": "{{ inventory_hostname }}.other"}, "does not name here.other"),
    ],
)
def test_preflight_refuses_invalid_hosts_and_settings(
    check: Check, prepare: str, more: dict[str, object], expected: str
) -> None:
    output = check(prepare, **more)

    assert expected in output, output
    assert PASSED not in output


def test_a_certificate_without_an_extra_name_causes_only_a_warning(check: Check, authority: Authority) -> None:
    certificate, key = authority.issue("here.test", "down.test", "secrets.test", "has.here.test")
    output = check(
        vault_node_extra_names=["has.{{ vault_node_fqdn }}", "lacks.{{ vault_node_fqdn }}"],
        vault_server_tls_certificate_file=str(certificate),
        vault_server_tls_key_file=str(key),
    )

    assert f"here: vault_server_tls_certificate_file ({certificate}) does not name lacks.here.test. It has" in output, output
    assert PASSED in output, output


def test_a_release_for_another_architecture_is_refused(check: Check, tmp_path: Path) -> None:
    output = check(**release(tmp_path / "other", b"\x7fELF\x02\x02" + bytes(12) + b"\x00\x16"))

    assert "is for s390x" in output, output
    assert PASSED not in output


def test_two_operators_with_one_key_are_refused(check: Check, tmp_path: Path) -> None:
    (tmp_path / "bob.asc").write_bytes((tmp_path / "alice.asc").read_bytes())

    output = check()

    assert "alice and bob have the same key" in output, output
    assert PASSED not in output


def test_only_a_first_installation_warns_of_a_newer_release(check: Check, tmp_path: Path) -> None:
    (tmp_path / "releases").write_text('[{"tag_name": "v2.6.6"}, {"tag_name": "v2.7.3"}, {"tag_name": "v2.7.4"}]')
    url = (tmp_path / "releases").as_uri()

    output = check(vault_newest_release_url=url)
    assert "write `vault_version: 2.7.3` in the inventory" in output, output
    assert PASSED in output

    (tmp_path / "state").mkdir()
    (tmp_path / "state/bundle.json").write_text(bundle_of(3).render())
    output = check(vault_newest_release_url=url)
    assert ("2.7.3" in output, PASSED in output) == (False, True), output
