"""A deployment fails at its end if a checker's test update has failed, unless a DNS host is down."""

from pathlib import Path

import pytest
import yaml

from testkit.local.plugins import run_plugin

FAILED = {"rc": 1, "stderr": "The DynDNS server answers badauth."}
DEPLOYMENT = Path(__file__).parents[2] / "roles/endpoint_failover/tasks/deploy.yml"


def registered_name():
    """Read the name from the role. The check accepts a missing result, so it would not notice a renamed one."""
    tasks = [task for entry in yaml.safe_load(DEPLOYMENT.read_text()) for task in entry.get("block", [entry])]
    (update,) = (task for task in tasks if "try-dyndns" in str(task.get("ansible.builtin.command")))
    return update["register"]


@pytest.mark.parametrize(
    ("update", "down", "expected"),
    [(FAILED, "b", FAILED["stderr"]), (FAILED, "dns", ""), ({"rc": 0}, "", ""), ({"skipped": True}, "", "")],
)
def test_a_failed_test_update_is_a_problem_only_if_the_dns_hosts_are_up(update, down, expected):
    hosts = {name: {"reachability_contact": {"unreachable": name == down}} for name in ("a", "b", "dns")}
    hosts["a"] |= {registered_name(): update}
    play = {"hostvars": hosts, "groups": {"vault": ["a", "b"], "dns": ["dns"]}, "ansible_play_hosts_all": list(hosts)}

    result = run_plugin("validate", what=["verification.dyndns"], task_vars=play)

    assert (result.failed, result.message) == (bool(expected), expected)
