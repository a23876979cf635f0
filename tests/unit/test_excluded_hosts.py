"""The checks of the module validate in a run that has only one of three members."""

from types import SimpleNamespace

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.egi.secrets.plugins.action.validate import ActionModule
from testkit.authority import Authority


def validate(what, own, **variables):
    """Return the error message of a check on the host a, which has the variables `own`."""
    hosts = {
        name: {"inventory_hostname": name, "vault_node_id": name, "vault_api_address": f"https://{name}"} for name in "abc"
    }
    hosts["a"] |= own
    variables |= {"hostvars": hosts, "groups": {"vault": list(hosts)}, "vault_cluster_hosts": list(hosts)}
    variables |= {"inventory_hostname": "a", "ansible_play_hosts": ["a"], "ansible_play_hosts_all": ["a"]}
    task = SimpleNamespace(args={"what": what}, check_mode=False, async_val=0, action="validate")
    connection, loader = SimpleNamespace(_shell=SimpleNamespace(tmpdir="")), DataLoader()
    action = ActionModule(task, connection, None, loader, Templar(loader, variables), None)
    return action.run(task_vars=variables).get("msg", "")


@pytest.mark.parametrize(
    ("leader", "others", "problem"),
    [
        ("b", ("active", "standby"), ""),
        ("b", ("active", "unreachable"), ""),
        ("old-name-of-b", ("active", "standby"), ""),
        ("b", ("unreachable", "unreachable"), "not a majority: b, c."),
        ("new", ("standby", "unreachable"), "https://new is not in the inventory"),
    ],
)
def test_one_standby_and_the_apis_of_the_others_show_the_state_of_the_cluster(leader, others, problem):
    server = {"health": {"initialized": True, "sealed": False}, "leader": {"leader_address": f"https://{leader}"}}
    nodes = [{"name": name, "role": role} for name, role in zip("abc", ("standby", *others), strict=True)]

    message = validate(
        "cluster.voters", {"vault_cluster_member": {"server": server}}, vault_cluster_preflight={"nodes": nodes}
    )

    assert problem in message if problem else message == ""


def test_a_ca_is_not_removed_while_members_are_excluded(tmp_path):
    valid = {"sha256": "0" * 64, "days_left": 100}
    state = {"tls": {"trust": [valid], "served": valid, "authorities": []}}

    message = validate(
        "server.ca",
        {"vault_server_state": state, "vault_server_tls_ca_file": str(Authority(tmp_path).ca_file)},
        __vault_server_decided={"write_tls": True},
    )

    assert "has not reached b and c" in message
