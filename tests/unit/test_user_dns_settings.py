"""The preflight of the Dynamic DNS for users names each mistake in the inventory once."""

import json

import pytest
from ansible.template import trust_as_template

from testkit.inventories import Inventory

KEY = "k" * 43 + "="
DOMAIN = {"name": "vm.example.org", "primary": "192.0.2.1", "secondaries": ["2001:db8::2"]}
SETTINGS = {
    "name": "dns.service.org",
    "domains": [DOMAIN],
    "update_keys": dict.fromkeys(("vm.example.org", "VM.example.org", "a.vm.example.org", "myvm.example.org"), KEY),
    "copy_to": "store:dumps",
    "rclone_config": "[store]\npass = hidden\n",
}


@pytest.fixture
def problems(tmp_path):
    def find(settings, **groups):
        variables = {f"user_dns_{name}": value for name, value in (SETTINGS | settings).items()}
        (tmp_path / "hosts.yml").write_text(json.dumps({"user_dns": {"hosts": {"names": {}}}} | groups))
        return Inventory(tmp_path / "hosts.yml", **variables).preflight_problems("names", "user_dns")

    return find


def domain(**changes):
    return {"domains": [DOMAIN | changes]}


@pytest.mark.parametrize(
    "settings",
    [
        {},
        domain(entitlements=["urn:a"], registered_domain="example.org", expire_days="30"),
        {"domains": [DOMAIN, DOMAIN | {"name": "myvm.example.org"}]},
        {"blocked_hosts": [" Web.VM.example.org."], "reserved_names": ["www", 404], "ttl": "1"},
        {"acme_directory": "https://ca.test/dir", "acme_eab_kid": "kid", "acme_eab_key": KEY},
    ],
)
def test_valid_settings_are_accepted(problems, settings):
    assert problems(settings) == []


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        (domain(name="VM.example.org"), "must be a DNS name in lower case"),
        ({"name": "dns.vm.example.org"}, "contains dns.vm.example.org, a name of this service"),
        ({"domains": [DOMAIN, DOMAIN | {"name": "a.vm.example.org"}]}, "contains another one"),
        ({"domains": "name=vm.example.org"}, "user_dns_domains must be a list"),
        ({"update_keys": {}}, "needs a key for vm.example.org"),
        ({"update_keys": {"vm.example.org": "hidden"}}, "needs a key for vm.example.org"),
        ({"update_keys": "vm.example.org=hidden"}, "must be a dictionary"),
        (domain(primary="ns.example.org"), "needs an IP address"),
        (domain(secondaries="192.0.2.2"), "needs an IP address"),
        (domain(secondaries=[]), "needs an IP address"),
        (domain(primary="999.1.1.1"), "needs an IP address"),
        (domain(primary="192.0.2.1/24"), "needs an IP address"),
        (domain(secondaries=["192.0.2.2:53"]), "needs an IP address"),
        (domain(entitlements=[]), "Leave them out"),
        (domain(entitlements="urn:a"), "Leave them out"),
        (domain(registered_domain="ample.org"), "or a domain above it"),
        (domain(expire_days=-1), "must not be negative"),
        (domain(expire_days=None), "expire_days of vm.example.org is empty"),
        ({"client_ids": "portal"}, "user_dns_client_ids is a string"),
        ({"blocked_hosts": "web.vm.example.org"}, "user_dns_blocked_hosts is a string"),
        ({"blocked_hosts": None}, "user_dns_blocked_hosts must be a list"),
        ({"blocked_hosts": ["web"]}, "has web, which is not the full name"),
        ({"reserved_names": ["www.vm.example.org"]}, "only the part before the domain"),
        ({"issuer": "https://checkin.test/"}, "no final slash"),
        ({"acme_directory": "http://ca.test/dir"}, "must begin with https://"),
        ({"acme_eab_key": "hidden"}, "Set both"),
        ({"acme_eab_kid": 1234, "acme_eab_key": "hidden"}, "user_dns_acme_eab_kid must be a string"),
        ({"copy_to": "store"}, "must be <remote>:<folder>"),
        ({"copy_to": "other:dumps"}, "with a section [<remote>]"),
        ({"certificates_per_domain": -1}, "0 is no limit"),
        ({"hosts_per_user": "0"}, "must be at least 1"),
    ],
)
def test_a_mistake_gives_one_message_without_a_secret(problems, settings, expected):
    (message,) = problems(settings)

    assert expected in message
    assert "hidden" not in message


@pytest.mark.parametrize(
    ("groups", "expected"),
    [
        ({"user_dns": {"hosts": {"names": {}, "second": {}}}}, "has 2 hosts"),
        ({"dyndns": {"hosts": {"names": {}}}}, "names is in the groups user_dns and dyndns"),
        ({"vault": {"hosts": {"n1": {"vault_node_fqdn": "n1.vm.example.org"}}}}, "contains n1.vm.example.org"),
        ({"all": {"vars": {"endpoint_names": [{"name": "vault.vm.example.org"}]}}}, "contains vault.vm.example.org"),
    ],
)
def test_user_dns_has_one_host_and_shares_nothing_with_the_service(problems, groups, expected):
    (message,) = problems({}, **groups)

    assert expected in message


def test_a_domain_for_users_cannot_contain_an_extra_name_of_a_node(problems):
    node = {"vault_node_fqdn": "one.service.org", "vault_node_extra_names": ["old.vm.example.org"]}

    (problem,) = problems({}, vault={"hosts": {"one": node}})

    assert "contains old.vm.example.org, a name of this service" in problem


@pytest.mark.parametrize(("value", "expected"), [("", None), (False, False), ("false", False), ("true", True), (True, True)])
def test_the_app_gets_the_declared_case_sensitivity_or_none(value, expected):
    role = Inventory("lab", vault_config_case_sensitive_subjects=value).templar("vault-iisas", "user_dns")
    assert role.template(trust_as_template("{{ __user_dns_settings.case_sensitive_subjects }}")) is expected
