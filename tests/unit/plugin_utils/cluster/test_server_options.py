"""Which additional server options are refused. tests/integration/cluster/test_server_options.py has a real server."""

import datetime as dt
import re

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.server_options import LISTENER, TOP_LEVEL, as_hcl, problems
from testkit.paths import ROOT

TEMPLATE = (ROOT / "roles/vault_server/templates/server.hcl.j2").read_text()


def test_each_option_of_the_template_is_refused() -> None:
    listener = TEMPLATE.partition('listener "tcp" {')[2].partition("\n}")[0]
    ours = {TOP_LEVEL: re.findall(r"^(\w+) ", TEMPLATE, re.MULTILINE), LISTENER: re.findall(r"(?m)^  (\w+) ", listener)}
    assert {"ui", "storage", "audit"} <= set(ours[TOP_LEVEL])
    assert {"address", "disable_unauthed_rekey_endpoints"} <= set(ours[LISTENER])
    assert [name for variable, names in ours.items() for name in names if not problems(variable, {name: "x"})] == []


@pytest.mark.parametrize(
    ("variable", "options", "expected"),
    [
        (TOP_LEVEL, {"ui": False}, "cannot have 'ui', because the playbooks set it. Use vault_server_ui."),
        (TOP_LEVEL, {"clusteraddr": "x"}, "Use vault_cluster_address"),
        (TOP_LEVEL, {"audit file other": {}}, "Use vault_server_audit_devices"),
        (TOP_LEVEL, {"seal transit": {"address": "x"}}, "key shares"),
        (TOP_LEVEL, {"kms": {}}, "key shares"),
        (TOP_LEVEL, {"backend": {}}, "Raft storage"),
        (TOP_LEVEL, {"a = 1\nui": 1}, "lower-case letters"),
        (TOP_LEVEL, {"ui\n": 1}, "lower-case letters"),
        (TOP_LEVEL, {5: 1}, "lower-case letters"),
        (TOP_LEVEL, {"user_lockout all": 5}, "must be a mapping"),
        (TOP_LEVEL, {"max_lease_ttl": None}, "each value must be"),
        (TOP_LEVEL, {"a": {"b": [dt.date(2027, 1, 1)]}}, "each value must be"),
        (TOP_LEVEL, 'max_lease_ttl = "1h"', "must be a mapping of option names"),
        (LISTENER, {"tls_min_version": "tls10"}, "Use vault_server_tls_min_version"),
    ],
)
def test_the_message_says_why_an_option_is_refused(variable: str, options: object, expected: str) -> None:
    (message,) = problems(variable, options)
    assert message.startswith(variable)
    assert expected in message


@pytest.mark.parametrize("options", [{"tls_disable": True}, {"TLS_Disable": 1}, {"tlsdisable": "1"}, {"type": "unix"}])
def test_tls_cannot_be_turned_off(options: dict[str, object]) -> None:
    assert problems(LISTENER, options)


@pytest.mark.parametrize("options", [None, {}])
def test_no_options_add_no_text(options: dict[str, object] | None) -> None:
    assert (problems(TOP_LEVEL, options), as_hcl(options)) == ([], "")


def test_the_order_of_options_does_not_change_the_file() -> None:
    assert as_hcl({"b": {200: 1, "x": 2}, "a": True}) == as_hcl({"a": True, "b": {"x": 2, 200: 1}})


@pytest.mark.parametrize(
    ("options", "remedy"),
    [
        ({"max_lease_ttl": "24h"}, "Add `default_lease_ttl: 24h`"),
        ({"max_lease_ttl": 86400, "default_lease_ttl": 0}, "Add `default_lease_ttl: 86400`"),
        ({"default_lease_ttl": "1000h"}, "Add `max_lease_ttl: 1000h`"),
        ({"default_lease_ttl": "2d", "max_lease_ttl": "24h"}, "Change one of them"),
    ],
)
def test_a_default_lifetime_above_the_maximum_is_refused(options: dict[str, object], remedy: str) -> None:
    (message,) = problems(TOP_LEVEL, options)
    assert remedy in message


@pytest.mark.parametrize("options", [{"max_lease_ttl": "32d"}, {"max_lease_ttl": 0}, {"default_lease_ttl": "1h"}])
def test_lifetimes_that_fit_are_accepted(options: dict[str, object]) -> None:
    assert problems(TOP_LEVEL, options) == []
