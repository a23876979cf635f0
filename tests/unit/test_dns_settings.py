"""The roles dns_server and dyndns_server refuse wrong settings, and name all problems at once."""

import pytest

from testkit.local.plugins import run_plugin

A, B, C = (letter * 43 + "=" for letter in "abc")
USERS = {"name": "users.test", "for_users": True}
DNS = {
    "dns_server_zones": [{"name": "a.test", "names": ["vault.a.test"]}, USERS],
    "__dns_server_user_zones": [USERS],
    "dns_server_update_keys": {"a.test": f"{A}\n", "users.test": B},
    "dns_server_transfer_key": C,
    "endpoint_names": [{"name": "vault.a.test"}],
}
DYNDNS = {
    "dyndns_server_domains": [{"name": "a.test", "hosts": ["vault.a.test", "alias.a.test"]}],
    "dyndns_server_update_keys": {"a.test": A},
    "dyndns_server_secrets": {"vault.a.test": B},
    "__dyndns_server_aliases": ["alias.a.test"],
}


def problems(kinds=("primary", "secondary"), **changes):
    hosts = {f"ns{number}": {"dns_server_kind": kind} for number, kind in enumerate(kinds)}
    variables = DNS | DYNDNS | {"hostvars": hosts, "groups": {"dns": list(hosts)}} | changes
    result = run_plugin("validate", what=["dns.zones", "dns.keys", "dns.user_zones", "dns.dyndns"], task_vars=variables)
    return result.values.get("msg", "").splitlines()


def test_valid_settings_pass():
    assert problems() == []


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({"kinds": ["primary", "primary"]}, "Exactly one host must be the primary (dns_server_kind is primary, primary)"),
        ({"kinds": ["secondary"]}, "Exactly one host must be the primary"),
        ({"dns_server_zones": [{"name": "a.test"}] * 2}, "has the zone a.test more than once"),
        ({"dns_server_update_keys": {"a.test": A}}, "dns_server_update_keys has no key for users.test"),
        ({"dns_server_zones": [{"name": "a.test", "names": ["vault.ba.test"]}]}, "vault.ba.test is not in the zone a.test"),
        ({"dns_server_transfer_key": A[1:]}, "The TSIG key transfer is not 32 bytes in base64: it has 43 characters"),
        ({"dns_server_update_keys": {"a.test": None, "users.test": B}}, "The TSIG key a.test is not 32 bytes"),
        ({"dns_server_update_keys": {"a.test": f"{A}\n", "users.test": A}}, "users.test has for_users"),
        ({"dns_server_transfer_key": B}, "users.test has for_users"),
        ({"endpoint_names": [{"name": "vault.users.test"}]}, "users.test has for_users"),
        ({"__dns_server_user_zones": [USERS | {"names": ["a.users.test"]}]}, "users.test has for_users"),
        ({"dyndns_server_update_keys": {"a.test": ""}}, "dyndns_server_update_keys has no key for a.test"),
        ({"dyndns_server_secrets": {}}, "dyndns_server_secrets has no secret for vault.a.test."),
        (
            {
                "dyndns_server_domains": [{"name": "test", "hosts": ["vault.a.test"]}],
                "dyndns_server_update_keys": {"test": A},
            },
            "only supports hosts with one label",
        ),
    ],
)
def test_a_wrong_setting_gives_one_message_without_a_key(changes, expected):
    (problem,) = problems(**changes)

    assert expected in problem
    assert A[1:] not in problem
