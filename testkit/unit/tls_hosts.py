"""Two CAs, and the reports of nodes during a rotation from one to the other."""

import base64
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import certificates
from testkit.authority import Authority


@pytest.fixture
def old(tmp_path: Path) -> Authority:
    (tmp_path / "old").mkdir()
    return Authority(tmp_path / "old", "old CA")


@pytest.fixture
def new(tmp_path: Path) -> Authority:
    (tmp_path / "new").mkdir()
    return Authority(tmp_path / "new", "new CA")


def ca_fingerprint(authority: Authority) -> str:
    return certificates.fingerprints(authority.ca_file.read_text())[0]


def tls_host(name: str, ca_file: Path, trusts: Authority, *, leads: bool = False, pending: bool = False) -> dict[str, Any]:
    """A node that trusts the CA `trusts`, like its checker, and serves a certificate of it."""
    return {
        "inventory_hostname": name,
        "vault_node_fqdn": f"{name}.test",
        "vault_connect_address": "",
        "vault_api_port": 8200,
        "vault_server_extra_ports": [443],
        "vault_generic_names": ["vault.test"],
        "vault_server_tls_ca_file": str(ca_file),
        "vault_cluster_ca_file": str(ca_file),
        "__vault_server_decided": {"certificate_pending": pending},
        "vault_server_state": {
            "running": True,
            "server": {"leader": {"is_self": leads}},
            "tls": {
                "trust": [{"sha256": ca_fingerprint(trusts), "subject": "CN=old CA", "days_left": 900}],
                "listeners": [{"port": port, "authorities": [ca_fingerprint(trusts)]} for port in (8200, 443)],
                "served": {"days_left": 10, "sha256": "served"},
                "error": None,
                "authorities": [ca_fingerprint(trusts)],
            },
        },
        "tls_rotation_checker_ca": {"content": base64.b64encode(trusts.ca_file.read_bytes()).decode()},
    }


def listener_reports(*names: str, by: Authority) -> list[dict[str, Any]]:
    return [
        {"node": name, "port": port, "certificate": {"serial": "1"}, "authorities": [ca_fingerprint(by)]}
        for name in names
        for port in (8200, 443)
    ]
