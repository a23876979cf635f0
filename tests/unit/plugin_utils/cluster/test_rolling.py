"""The decisions of the rolling restart."""

from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.egi.secrets.plugins.module_utils.node.updates import HostUpdates
from ansible_collections.egi.secrets.plugins.module_utils.products import OPENBAO, VAULT
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.rolling import (
    Node,
    disk_problems,
    join_problems,
    newest,
    order,
    plan,
    releases_in_use,
    upgrade_notes,
    version_problems,
)

A = Node("a", "2.7.1", "2.7.2", ("it runs 2.7.1",))


def test_pending_package_updates_are_parsed_from_apt_output() -> None:
    lines = [
        "/run/reboot-required",
        "Reading package lists...",
        "Inst libssl3 [3.0.17-1~deb12u2] (3.0.18-1~deb12u1 Debian-Security:12/oldstable-security [amd64])",
        "Inst tzdata [2025a-0+deb12u1] (2025b-0+deb12u2 Debian:12.12/oldstable [all])",
        "Conf libssl3 (3.0.18-1~deb12u1 Debian-Security:12/oldstable-security [amd64])",
    ]
    assert HostUpdates.from_simulation(lines) == HostUpdates(packages=2, security=1, reboot=True)
    assert not HostUpdates.from_simulation(lines[1:]).reboot
    assert HostUpdates.from_simulation(["/boot/vmlinuz-6.1.0-41-amd64", *lines[1:]]).reboot


def versions(running: str | None, wanted: str) -> list[str]:
    return version_problems(OPENBAO, [replace(A, running=running, wanted=wanted)])


@pytest.mark.parametrize(
    ("running", "wanted"), [("2.7.1", "2.7.2"), ("2.5.0", "2.7.2"), ("2.7.2", "2.7.2"), (None, "2.7.2"), ("2.9.9", "2.10.0")]
)
def test_a_newer_release_of_the_same_major_version_is_an_upgrade(running: str | None, wanted: str) -> None:
    assert versions(running, wanted) == []


@pytest.mark.parametrize(
    ("running", "wanted", "expected"),
    [
        ("2.7.2", "2.7.1", "which is older"),
        ("2.10.0", "2.9.9", "which is older"),
        ("1.9.0", "2.0.0", "another major version"),
        ("2.7.2", "latest", "latest is not a version"),
        ("/opt/mine/bao", "2.7.2", "/opt/mine/bao, which is not an installed release"),
    ],
)
def test_version_changes_that_upstream_does_not_support_are_refused(running: str, wanted: str, expected: str) -> None:
    (problem,) = versions(running, wanted)

    assert expected in problem
    assert "vault_version" in problem


def test_a_faulty_release_may_go_back_only_to_the_release_that_the_table_names() -> None:
    assert versions("2.7.4", "2.7.3") == []
    assert "Set vault_version to 2.7.3 or newer" in versions("2.7.4", "2.7.2")[0]
    assert "which is older" in versions("2.7.5", "2.7.3")[0]
    assert "which is older" in version_problems(VAULT, [replace(A, running="2.7.4", wanted="2.7.3")])[0]


def test_a_stopped_member_counts_with_the_release_of_its_next_start() -> None:
    def host(running: str | None, current: str | None, *, data: bool = True) -> dict[str, object]:
        return {"vault_server_state": {"has_raft_data": data, "versions": {"running": running, "current": current}}}

    hosts = [host("2.7.1", "2.7.4"), host(None, "2.7.2"), host("2.7.3", "2.7.3", data=False), host(None, None), {}]

    assert releases_in_use(hosts) == ["2.7.1", "2.7.2"]


@pytest.mark.parametrize(("wanted", "in_use"), [("2.7.3", ["2.7.2"]), ("2.7.4", ["2.7.2", "2.7.4"]), ("2.7.4", [])])
def test_a_new_host_may_start_a_release_that_is_not_listed_or_that_a_member_runs(wanted: str, in_use: list[str]) -> None:
    assert join_problems(OPENBAO, wanted, in_use) == []


def test_a_new_host_may_not_be_the_first_with_a_faulty_release() -> None:
    (problem,) = join_problems(OPENBAO, "2.7.4", ["2.7.1", "2.7.2"])

    assert "The members run 2.7.1 and 2.7.2, so set vault_version to 2.7.2" in problem


def test_the_newest_version_is_found_by_its_numbers() -> None:
    assert newest([replace(A, running=each) for each in ("2.9.9", None, "2.10.0", "2.7.2")]) == "2.10.0"
    assert newest([replace(A, running=None)]) == "unknown"


def test_all_nodes_must_have_the_same_version() -> None:
    assert "vault_version differs" in version_problems(OPENBAO, [A, replace(A, name="b", wanted="2.7.3")])[0]


def test_the_upgrade_notes_of_every_minor_version_are_named() -> None:
    assert upgrade_notes([replace(A, running="2.5.3"), A]) == ["2.6", "2.7"]
    assert upgrade_notes([A]) == []


def test_a_full_filesystem_is_reported() -> None:
    (problem,) = disk_problems([replace(A, free_space={"/var/log/openbao": 3.2, "/var/lib/openbao": 50.0})], 5)

    assert "3.2 % free in the filesystem of /var/log/openbao" in problem


def test_standbys_restart_first_and_the_active_node_last() -> None:
    leader = replace(A, name="leader", active=True)
    holder = replace(A, name="holder", names=("secrets:443",))
    done = replace(A, name="done", pending=())

    assert order([leader, holder, done, A]) == ["a", "holder", "leader"]
    assert plan([leader, holder, done, A]) == [
        "1. a: it runs 2.7.1",
        "2. holder: it runs 2.7.1 (before that, secrets:443 moves to another site)",
        "3. leader: it runs 2.7.1 (before that, it steps down)",
    ]
    assert "No restart is needed" in plan([done])[0]


@given(
    st.lists(
        st.builds(Node, st.text(), st.none(), st.just("2.7.2"), st.sampled_from([(), ("x",)]), st.booleans()), max_size=5
    )
)
def test_every_pending_node_restarts_once_and_the_active_one_last(nodes: list[Node]) -> None:
    nodes = [replace(node, name=str(number)) for number, node in enumerate(nodes)]

    names = order(nodes)

    assert sorted(names) == [node.name for node in nodes if node.pending]
    active = {node.name for node in nodes if node.active}
    assert [name in active for name in names] == sorted(name in active for name in names)
