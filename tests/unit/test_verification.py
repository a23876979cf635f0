"""A deployment fails at its end if a checker's test update has failed, unless a DNS host is down."""

import pytest

from testkit.local.plugins import run_plugin

FAILED = {"rc": 1, "stderr": "The DynDNS server answers badauth."}


@pytest.mark.parametrize(
    ("update", "down", "expected"),
    [(FAILED, "b", FAILED["stderr"]), (FAILED, "dns", ""), ({"rc": 0}, "", ""), ({"skipped": True}, "", "")],
)
def test_a_failed_test_update_is_a_problem_only_if_the_dns_hosts_are_up(update, down, expected):
    hosts = {name: {"reachability_contact": {"unreachable": name == down}} for name in ("a", "b", "dns")}
    hosts["a"] |= {"endpoint_failover_dyndns_trial": update}
    play = {"hostvars": hosts, "groups": {"vault": ["a", "b"], "dns": ["dns"]}, "ansible_play_hosts_all": list(hosts)}

    result = run_plugin("validate", what=["verification.dyndns"], task_vars=play)

    assert (result.failed, result.message) == (bool(expected), expected)
