"""What the role vault_server does on a node, for each state of that node."""

from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import decisions
from testkit.unit.node_state import BINARY, CA, CERTIFICATE, KEY, OTHER, STATE

INVENTORY: Any = {"owns_pair": False, "some_own_pairs": False, "files": [CA, CERTIFICATE, KEY], "certificate": "new"}


def server(**changes):
    return decisions.server_decisions(STATE | changes, version="2.7.2", binary=BINARY)


def steps(state, **inventory):
    """Return the names of the deployment's decisions that are true, apart from `activate`, which follows from the others."""
    found = {name for name, taken in decisions.deployment_decisions(STATE | state, INVENTORY | inventory).items() if taken}
    assert ("activate" in found) == bool(found & {"start", "configure_renewal", "reload_certificate"})
    return found - {"activate"}


def tls(**changes):
    return {"tls": STATE["tls"] | changes}


@pytest.mark.parametrize(
    ("installed", "current", "running", "starts", "new_host", "validating"),
    [
        ([], None, None, "2.7.2", True, []),
        (["2.7.2"], "2.7.2", "2.7.2", "2.7.2", False, []),
        (["2.6.2", "2.7.2"], "2.6.2", "2.6.2", "2.6.2", False, ["2.6.2"]),
        (["2.6.2", "2.7.2"], "2.6.2", None, "2.6.2", False, ["2.6.2"]),  # after a crash, too
        (["2.6.2", "2.7.2"], "nowhere", "2.6.2", "2.6.2", False, []),
        (["2.6.2"], None, "2.6.2", "2.6.2", True, []),
        (["2.7.2"], "nowhere", None, "2.7.2", True, []),
        ([], "2.7.2", "/root/bao", "2.7.2", False, []),  # the binary was moved
        ([], "bao", "/root/bao", "2.7.2", True, []),
        (["2.7.2.old"], "2.7.2", "2.7.2.old", "2.7.2", False, []),
        ([], "2.6.2", "2.6.2", "2.7.2", True, []),  # it was deleted
    ],
)
def test_a_node_keeps_its_release_until_its_rolling_restart(*, installed, current, running, starts, new_host, validating):
    found = server(versions={"installed": installed, "current": current, "running": running})

    assert (found["next_release"], found["new_host"]) == (starts, new_host)
    assert found["validating_releases"] == [*validating, "2.7.2"]


@pytest.mark.parametrize(
    "change", [{"running": False}, {"started_files_known": False}, {"versions": STATE["versions"] | {"running": "2.6.2"}}]
)
def test_a_backup_for_a_rollback_needs_the_running_release_and_its_files(change):
    assert (server()["can_back_up"], server(**change)["can_back_up"]) == (True, False)


@pytest.mark.parametrize("process", [None, {"exe": "/root/bao", "exe_deleted": False}, {"exe": BINARY, "exe_deleted": True}])
def test_another_or_a_replaced_binary_is_not_the_release(process):
    assert (server()["runs_binary"], server(process=process)["runs_binary"]) == (True, False)


def test_a_crash_is_not_damage():
    found = [server(damage=damage)["damaged"] for damage in (None, {"kind": "crashed"}, {"kind": "damaged"})]

    assert found == [False, False, True]


def test_a_node_in_order_needs_no_step():
    assert steps({}) == set()


@pytest.mark.parametrize(
    "change",
    [
        {"unit": {"active": "failed"}},
        {"starts_at_boot": False},
        {"daemon_reload_pending": True},
        {"has_raft_data": False},
        {"has_raft_data": None},
        {"damage": {"kind": "crashed"}},
    ],
    ids=str,
)
def test_a_server_that_is_not_in_order_is_started(change):
    assert steps(change) == {"start"}


@pytest.mark.parametrize(
    ("change", "deferred"),
    [
        (tls(served=OTHER), True),
        (tls(), False),  # its files may be corrected
        (tls(served=OTHER, error="certificate has expired"), False),
        (tls(served=None), True),  # it did not respond in time
        (tls(served=None) | {"running": False}, False),
    ],
)
def test_replacing_a_working_certificate_is_deferred_to_rotate_tls(change, deferred):
    found = steps(change | {"reload_pending": ["another certificate"]})

    assert found == {"certificate_pending", "defer_certificate" if deferred else "reload_certificate"}


def test_a_pending_restart_is_reported_although_nothing_is_started():
    found = decisions.deployment_decisions(STATE | {"restart_pending": ["configuration changed"]}, INVENTORY)

    assert (found["activate"], found["start"]) == (True, False)


def test_nothing_is_decided_about_a_certificate_that_was_not_checked():
    unchecked, checked = (
        decisions.node_decisions(STATE, version="2.7.2", binary=BINARY, tls=each) for each in (None, INVENTORY)
    )

    assert unchecked == server()
    assert checked == server() | decisions.deployment_decisions(STATE, INVENTORY)


def test_only_a_new_pair_is_pending_for_rotate_tls():
    assert steps({"tls_files": [OTHER, CERTIFICATE, KEY]}) == {"start", "write_tls"}
    assert steps({"tls_files": [CA, CERTIFICATE, None]}) == {"start", "write_tls", "certificate_pending"}


def test_a_node_that_owns_its_pair_defers_nothing():
    found = steps(tls(served=OTHER), owns_pair=True, some_own_pairs=True, files=[], certificate=None)

    assert found == {"start", "write_tls", "configure_renewal"}


def test_a_node_that_returns_to_files_keeps_its_timer_until_it_serves_them():
    timer = {"source": "acme"}

    assert steps(tls(renewal=timer, served=OTHER)) == {"start", "defer_certificate", "certificate_pending"}
    assert steps(tls(renewal=timer)) == {"start", "configure_renewal", "certificate_pending"}


def test_unlisted_healthy_members_and_empty_ones_may_have_been_removed():
    nodes = {"listed": True, "empty": False, "unlisted": True, "unlisted and dead": False}
    found = [
        decisions.doubtful_members(server, members=["listed", "empty"], empty=["empty"])
        for server in ({"autopilot": {"nodes": nodes}}, {"autopilot": None}, None)
    ]

    assert found == [["empty", "unlisted"], [], []]


NEW, SEALED = {"has_raft_data": False, "server": None}, {"has_raft_data": True, "server": {"health": {"sealed": True}}}
UNSEALED = {"has_raft_data": True, "server": {"health": {"sealed": False}}}
ALONE = {
    "has_raft_data": True,
    "server": {
        "health": {"initialized": True, "sealed": False},
        "leader": {"is_self": True},
        "autopilot": {"healthy": True, "failure_tolerance": 0, "nodes": {"one": True}},
    },
}


@pytest.mark.parametrize(
    ("states", "waits"),
    [
        ([NEW, NEW, NEW], False),  # a first installation checks all servers
        ([SEALED, NEW, NEW], True),
        ([SEALED | {"server": None}, None, NEW], True),
        ([SEALED, UNSEALED, NEW], False),
        ([ALONE, NEW, NEW], False),
        ([SEALED, NEW, ALONE], True),  # a stranger may have initialised the active node
    ],
)
def test_a_new_server_waits_while_its_cluster_has_no_unsealed_node(states, waits):
    assert decisions.cluster_is_sealed(states) is waits
