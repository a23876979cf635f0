"""The refusals of recover_quorum and restore_cluster that need no server."""

import pytest

from testkit.local.plugins import run_plugin

JOINS = 'retry_join {{\n  leader_api_addr = "https://{}"\n}}\n'
ANSWER = {"results": [{"item": "b", "json": {"initialized": True}}]}


def validate(what, search=None, **changes):
    hosts = {name: {"inventory_hostname": name, "vault_api_address": f"https://{name}"} for name in "ab"}
    hosts["b"]["__recovery_raft_log"] = search or {"unreachable": True}
    variables = {
        "hostvars": hosts,
        "groups": {"vault": ["a"], "spare": ["b"]},
        "inventory_hostname": "a",
        "vault_server_state": {"has_raft_data": True, "server": None},
        "__recovery_lost": ["b"],
        "__recovery_configuration": {"content": JOINS.format("b")},
        "__recovery_answers": {"results": [{"item": "b", "status": -1}]},
        "__recovery_answers_here": {"results": []},
    }
    return run_plugin("validate", what=what, task_vars=variables | changes)


QUORUM = ["quorum.lost_named", "quorum.has_data", "quorum.survivor", "quorum.lost_hosts"]


@pytest.mark.parametrize(("search", "down"), [({"unreachable": True}, ["b"]), ({"stat": {"exists": False}}, [])])
def test_a_lost_host_may_be_down_or_empty(search, down):
    assert validate(QUORUM, search).succeeded()["down"] == down


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({"__recovery_lost": []}, "Then name them: -e lost="),
        ({"__recovery_lost": ["b", "misspelt"]}, "move the lost hosts from the group vault to the group spare"),
        ({"vault_server_state": {"has_raft_data": False}}, "a has no Raft data"),
        ({"__recovery_configuration": {"content": JOINS.format("c")}}, "further members in its configuration: https://c."),
        ({"vault_server_state": {"has_raft_data": True, "server": {"leader": {"is_self": True}}}}, "a is active"),
        ({"search": {"failed": True}}, "b could not be examined"),
        ({"search": {"stat": {"exists": True}}}, "b can be reached and has the data"),
        ({"__recovery_answers": ANSWER}, "b can be reached and has the data"),
        ({"__recovery_answers_here": ANSWER}, "b can be reached and has the data"),
    ],
)
def test_a_recovery_of_the_quorum_is_refused(changes, expected):
    (problem,) = validate(QUORUM, **changes).refused().splitlines()

    assert expected in problem


@pytest.mark.parametrize(
    ("backup", "release", "needed"), [("2.7.2", "2.7.2", ""), ("2.7.2", "2.6.6", "2.7.2"), ("2.7.4", "2.7.3", "")]
)
def test_a_restore_needs_a_release_that_can_read_the_backup(backup, release, needed):
    message = validate(["recovery.release"], __recovery_opened={"version": backup}, vault_version=release).values.get("msg")

    assert f"Set vault_version to {needed} or newer" in message if needed else message is None
