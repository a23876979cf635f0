from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import inventory


def member(name: str, **changed: Any) -> dict[str, Any]:
    return {
        "site_name": name,
        "vault_node_id": name,
        "vault_node_fqdn": f"{name}.example.org",
        "vault_api_port": 8200,
        "vault_cluster_port": 8201,
        "vault_api_address": f"https://{name}.example.org:8200",
        "vault_cluster_address": f"https://{name}.example.org:8201",
        "vault_peer_addresses": ["192.0.2.1"],
        "vault_generic_names": ["vault.example.org"],
        "vault_cluster_name": "egi",
        "vault_product": "openbao",
        "vault_version": "2.7.2",
        **changed,
    }


def valid() -> dict[str, dict[str, Any]]:
    return {name: member(name) for name in ("a", "b", "c")}


def test_a_correct_inventory_has_no_problems() -> None:
    assert inventory.problems(valid()) == []


@pytest.mark.parametrize(
    ("changed", "message"),
    [
        ({"site_name": ""}, "b has no site_name"),
        ({"vault_node_id": "a"}, "vault_node_id is 'a' on a, b"),
        ({"vault_node_fqdn": "localhost"}, "not a fully qualified DNS name"),
        ({"vault_api_address": "http://b.example.org:8200"}, "must be https://<name>:8200"),
        ({"vault_cluster_address": "https://b.example.org"}, "must be https://<name>:8201"),
        ({"vault_api_address": "https://b.example.org:x"}, "must be https://<name>:8200"),
        ({"vault_peer_addresses": []}, "vault_peer_addresses is empty"),
        ({"vault_peer_addresses": ["b.example.org"]}, "The firewall does not accept names"),
        ({"vault_product": "consul"}, "must be openbao or vault"),
        ({"vault_version": "latest"}, "not a full version"),
        ({"vault_product": "vault", "vault_version": "1.12.11"}, "Use HashiCorp Vault 1.13 or later"),
        ({"vault_server_extra_ports": [443, 8200]}, "the server also uses port 8201"),
        ({"vault_version": "2.7.1"}, "vault_version is different on a and b"),
        ({"vault_node_extra_names": "old.example.org"}, "b: vault_node_extra_names must be a list"),
        ({"vault_node_extra_names": {"old.example.org": 1}}, "b: vault_node_extra_names must be a list"),
        ({"vault_node_extra_names": ["https://old.example.org:8200"]}, "Write the name without https://"),
        ({"vault_node_extra_names": ["*.example.org"]}, "not a fully qualified DNS name"),
        ({"vault_node_extra_names": ["192.0.2.1"]}, "not a fully qualified DNS name"),
        ({"vault_node_extra_names": ["C.example.org"]}, "is already the own name of c"),
        ({"vault_node_extra_names": ["vault.example.org"]}, "is already a generic name"),
        ({"vault_cluster_name": "other"}, "vault_cluster_name is different on a and b"),
    ],
)
def test_each_mistake_is_reported(changed: dict[str, Any], message: str) -> None:
    members = valid() | {"b": member("b", **changed)}

    assert any(message in sentence for sentence in inventory.problems(members))


def test_an_extra_name_belongs_to_one_node() -> None:
    members = {"a": member("a", vault_node_extra_names=["old.example.org"]), "b": member("b", vault_node_extra_names=None)}
    assert inventory.problems(members) == []

    (problem,) = inventory.problems(members | {"c": member("c", vault_node_extra_names=["old.example.org"])})
    assert "c: 'old.example.org' in vault_node_extra_names is already an extra name of a" in problem


@pytest.mark.parametrize("version", ["1.13.0", "1.14.3", "2.0.0+ent"])
def test_later_releases_of_vault_are_accepted(version: str) -> None:
    members = {name: member(name, vault_product="vault", vault_version=version) for name in ("a", "b", "c")}

    assert inventory.problems(members) == []


def test_different_audit_devices_are_refused() -> None:
    default = [{"name": "file", "type": "file", "options": {}}]
    members = valid() | {"c": member("c", vault_server_audit_devices=[])}

    assert "is different on a and c" in inventory.audit_problems(members, default)[0]
    assert inventory.audit_problems(valid(), default) == []


def test_different_log_dirs_among_members_are_refused() -> None:
    def problems(directory: str) -> list[str]:
        return inventory.audit_problems(valid() | {"c": member("c", vault_server_log_dir=directory)}, [])

    assert "vault_server_log_dir is different on a and c" in problems("/srv/audit")[0]
    assert problems("/var/log/openbao") == []


@pytest.mark.parametrize(
    ("name", "good", "bad"),
    [
        ("vault_server_data_dir", "/srv/bao-2/data_1", "/srv/my data"),
        ("vault_server_data_dir", "/srv/dáta", "/srv/%h"),
        ("vault_server_log_dir", "/var/log/bao", "log"),
        ("vault_server_listen_address", "[2001:db8::1]", "2001:db8::1"),
        ("vault_server_listen_address", "0.0.0.0", "192.0.2.1:8200"),  # noqa: S104
    ],
)
def test_a_value_that_another_program_would_misread_is_refused(name: str, good: str, bad: str) -> None:
    (problem,) = inventory.template_problems({"a": {name: good}, "b": {name: bad}})

    assert problem.startswith(f"b: {name} is '{bad}'")
