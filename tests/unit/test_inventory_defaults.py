"""The defaults that the inventory plugin gives to a copy of the example."""

import shutil
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible.errors import AnsibleError
from ansible.template import trust_as_template

from ansible_collections.egi.secrets.plugins.filter.defaults import ipv4_addresses
from testkit.inventories import Inventory
from testkit.paths import ROOT


@pytest.fixture
def copy(tmp_path: Path) -> Path:
    return Path(shutil.copytree(ROOT / "example", tmp_path / "service"))


def value(inventory: Path | str, name: str, host: str = "vault-infn", **facts: Any) -> Any:
    return Inventory(inventory, **facts).templar(host).evaluate_expression(trust_as_template(name))


def test_the_example_requires_at_most_sixteen_variables() -> None:
    text = (ROOT / "example/inventory/group_vars/all.yml").read_text()
    ready = {"vault_server_source", "vault_newest_release_url"}  # the same for everybody
    assert len(yaml.safe_load(text).keys() - ready) <= 16


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("site_name", "infn"),
        ("vault_node_id", "vault-infn"),
        ("vault_api_address", "https://vault-infn.services.fedcloud.eu:8200"),
        ("vault_cluster_address", "https://vault-infn.services.fedcloud.eu:8201"),
        ("vault_cluster_name", "egi-secrets"),
        ("vault_cluster_root_token_operator", "iisas"),
        ("vault_server_extra_ports", [443]),
        ("vault_generic_names", ["vault.services.fedcloud.eu", "secrets.egi.eu"]),
        ("vault_server_tls_key_file", f"{ROOT}/inventories/production/files/tls/vault-infn.key"),
        ("vault_cluster_bundle_file", f"{ROOT}/inventories/production/.state/unseal-bundle.json"),
    ],
)
def test_derived_names_and_addresses_of_production_are_unchanged(name: str, expected: object) -> None:
    assert value("production", name) == expected


def test_default_key_and_ca_paths_are_next_to_the_inventory(copy: Path) -> None:
    operators = [{"name": "alice", "subject": "a@egi.eu"}]
    holders = value(copy / "inventory", "vault_cluster_operators", vault_config_operators=operators)

    assert holders == [{"name": "alice", "pgp_key_file": f"{copy}/pgp/alice.asc", "shares": 1}]
    assert value(copy / "inventory", "vault_cluster_ca_file") == f"{copy}/tls/ca.crt"


@pytest.mark.parametrize(
    ("file", "content"),
    [
        ("a.yml", {"all": {"vars": {"vault_api_port": 443}}}),  # read before defaults.yml
        ("z.yml", {"all": {"vars": {"vault_api_port": 443}}}),
        ("group_vars/vault.yml", {"vault_api_port": 443}),
    ],
)
def test_inventory_values_take_precedence_over_the_defaults(copy: Path, file: str, content: object) -> None:
    (copy / "inventory" / file).write_text(yaml.safe_dump(content))

    assert value(copy / "inventory", "vault_api_address") == "https://vault-infn.example.org:443"
    assert value(copy / "inventory", "vault_server_extra_ports") == [8200]


def test_a_backup_host_needs_no_dns_name(copy: Path) -> None:
    (copy / "inventory/storage.yml").write_text("backup: {hosts: {storage: {ansible_host: 192.0.2.9}}}")

    assert value(copy / "inventory", "vault_peer_addresses", "storage") == ["192.0.2.9"]
    assert value(copy / "inventory", "vault_peer_addresses", vault_node_ipv4=["192.0.2.1"]) == ["192.0.2.1"]


def test_site_name_can_be_set_for_a_host_with_any_name(copy: Path) -> None:
    (copy / "inventory/hosts.yml").write_text("vault: {hosts: {bao1.example.org: {site_name: infn}}}")
    wanted = "[site_name, vault_api_address, vault_server_tls_key_file]"

    assert value(copy / "inventory", wanted, "bao1.example.org") == [
        "infn",
        "https://bao1.example.org:8200",
        f"{copy}/tls/bao1.example.org.key",
    ]


def test_hosts_can_have_full_names(copy: Path) -> None:
    (copy / "inventory/hosts.yml").write_text("vault: {hosts: {vault-lip.example.net: }}")

    assert value(copy / "inventory", "[site_name, vault_node_fqdn]", "vault-lip.example.net") == [
        "lip",
        "vault-lip.example.net",
    ]


@pytest.mark.parametrize(("name", "cause"), [("localhost", "is a loopback address"), ("a..b", "finds no IPv4 address")])
def test_a_name_without_a_usable_address_is_refused(name: str, cause: str) -> None:
    with pytest.raises(AnsibleError, match=f"{cause}.*vault_node_ipv4"):
        ipv4_addresses(name)


@pytest.mark.parametrize(
    ("ansible_host", "expected"), [("192.0.2.20", "192.0.2.20"), ("2001:db8::20", "2001:db8::20"), (None, "192.0.2.7")]
)
def test_the_monitoring_host_can_have_an_address_or_only_its_name(copy: Path, monkeypatch, ansible_host, expected) -> None:
    host = {"ansible_host": ansible_host} if ansible_host else None
    (copy / "inventory/monitor.yml").write_text(yaml.safe_dump({"monitoring": {"hosts": {"monitor": host}}}))
    monkeypatch.setattr(
        "socket.getaddrinfo", lambda name, *_: [(0, 0, 0, "", ({"monitor.example.org": "192.0.2.7"}[name], 0))]
    )

    templar = Inventory(copy / "inventory").templar("vault-infn", "monitoring")

    assert templar.evaluate_expression(trust_as_template("monitoring_clients")) == [expected]
