"""The templates of roles/vault_server, rendered by Ansible for both products."""

import re

import pytest

from testkit.unit.roles import server_templates


@pytest.fixture(scope="module")
def openbao() -> dict[str, str]:
    return server_templates()


@pytest.fixture(scope="module")
def vault() -> dict[str, str]:
    return server_templates(vault_product="vault", vault_version="1.21.0")


def keys_of(configuration: str) -> set[str]:
    return set(re.findall(r"^\s*(\w+)\s*=", configuration, re.MULTILINE))


def test_openbao_has_its_audit_devices_and_restricted_endpoints(openbao: dict[str, str]) -> None:
    text = openbao["server.hcl"]

    assert re.findall(r'^audit "(\w+)"', text, re.MULTILINE) == ["file", "syslog"]
    tcp, unix = text.split('listener "unix"')
    assert "disable_unauthed_generate_root_endpoints = true" in tcp
    assert "disable_unauthed_rekey_endpoints = true" in tcp
    assert "disable_unauthed_generate_root_endpoints = false" in unix
    assert "disable_standby_reads = true" in text
    assert "disable_mlock" not in text


def test_vault_gets_no_unknown_setting(vault: dict[str, str]) -> None:
    text = vault["server.hcl"]
    unknown = {"disable_standby_reads", "disable_unauthed_rekey_endpoints", "disable_unauthed_generate_root_endpoints"}

    assert "disable_mlock = true" in text
    assert 'enable_unauthenticated_access = ["generate-root"]' in text, "disabled by default since 2.0"
    assert not re.search(r"^audit ", text, re.MULTILINE)
    assert not keys_of(text) & (unknown | {"autopilot_reconcile_interval", "autopilot_update_interval"})


def test_additional_options_are_in_each_tcp_listener_and_at_the_end(openbao: dict[str, str]) -> None:
    text = server_templates(
        vault_server_options={"max_lease_ttl": "8760h"}, vault_server_listener_options={"http_idle_timeout": "1m"}
    )["server.hcl"]
    listener = '\n  # From vault_server_listener_options\n  http_idle_timeout = "1m"\n'
    top_level = '\n# From vault_server_options\nmax_lease_ttl = "8760h"\n'

    assert [block.count(f"{listener}}}") for block in text.split("\nlistener ")[1:]] == [1, 1, 0]
    assert text.replace(listener, "") == openbao["server.hcl"] + top_level


def test_without_additional_options_the_file_gets_no_line_that_would_need_a_restart(openbao: dict[str, str]) -> None:
    assert openbao["server.hcl"].count("  disable_unauthed_generate_root_endpoints = true\n}\n") == 2
    assert openbao["server.hcl"].endswith("  disable_hostname          = true\n}\n")


def test_a_member_joins_all_others_but_not_itself(openbao: dict[str, str]) -> None:
    joined = re.findall(r'leader_tls_servername = "(.*)"', openbao["server.hcl"])

    assert joined == ["vault-ifca.lab.test", "vault-infn.lab.test"]


def test_each_product_has_its_own_paths(openbao: dict[str, str], vault: dict[str, str]) -> None:
    assert "ExecStart=/opt/openbao/current/bao server -config=/etc/openbao/openbao.hcl\n" in openbao["server.service"]
    assert "ExecStart=/opt/vault/current/vault server -config=/etc/vault.d/vault.hcl\n" in vault["server.service"]
    assert '"/var/log/vault/audit.log" {' in vault["logrotate"]
    assert "table inet vault_peers {" in vault["firewall.nft"]
    assert "openbao" not in "".join(vault.values()).lower()


def test_the_server_has_no_capability() -> None:
    unit = server_templates(vault_server_extra_ports=[])["server.service"]

    assert "CapabilityBoundingSet=\n" in unit
    assert "AmbientCapabilities" not in unit


def test_a_privileged_port_adds_one_capability_and_no_cluster_port(openbao: dict[str, str]) -> None:
    assert "CapabilityBoundingSet=CAP_NET_BIND_SERVICE\n" in openbao["server.service"]
    assert re.findall(r' address\s+= "(.*)"', openbao["server.hcl"])[:2] == ["[::]:8200", "[::]:443"]
    assert re.findall(r'cluster_address\s+= "(.*)"', openbao["server.hcl"]) == ["[::]:8201", "127.0.0.1:444"]


def test_only_members_reach_the_cluster_port() -> None:
    table = server_templates(vault_peer_addresses=["2001:db8::2", "192.0.2.7", "192.0.2.6"])["peers.nft"]

    assert "ip saddr { 192.0.2.6, 192.0.2.7 } accept" in table
    assert "ip6 saddr { 2001:db8::2 } accept" in table
    assert "ip daddr { 192.0.2.6, 192.0.2.7 } accept" in table
    assert "ip6 daddr { 2001:db8::2 } accept" in table


def test_no_template_has_a_token_or_key(openbao: dict[str, str]) -> None:
    assert not re.search(r"TOKEN|PRIVATE KEY", "".join(openbao.values()))
