"""Changes of the Raft members, with real servers."""

import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import damage
from testkit.authority import Authority
from testkit.local.cluster.ceremony import Ceremony
from testkit.local.interrupt import interrupted
from testkit.local.plugins import Result, run_plugin
from testkit.local.servers import Cluster, Server
from testkit.pgp_homes import PgpHome

THREE = ["n1", "n2", "n3"]


@pytest.fixture(scope="module")
def cluster(
    tmp_path_factory: pytest.TempPathFactory, authority: Authority, people: dict[str, PgpHome]
) -> Iterator[Ceremony]:
    """A cluster of three, and a fourth server."""
    directory = tmp_path_factory.mktemp("membership")
    servers = Cluster(directory / "servers", [*THREE, "n4"], authority)
    for name in THREE:
        servers[name].start()
    for name in THREE:
        servers[name].wait_for_port()
    try:
        ceremony = Ceremony(servers, people, directory / "controller")
        ceremony.init(nodes=arguments(ceremony, THREE)).succeeded()
        ceremony.unseal("alice", "bob", nodes=arguments(ceremony, THREE)).succeeded()
        yield ceremony
    finally:
        servers.stop()


def arguments(ceremony: Ceremony, names: list[str]) -> list[dict[str, str]]:
    return [ceremony.cluster[name].argument for name in names]


def log_of(server: Server) -> Path:
    return server.directory / "raft/raft/raft.db"


def runs(server: Server) -> bool:
    return server.process is not None and server.process.poll() is None


def disk(server: Server) -> bool | None:
    """Return what read-state.yml would find on the host. A stopped server simulates a host that cannot be reached."""
    return damage.has_raft_data(log_of(server)) if runs(server) else None


def membership(ceremony: Ceremony, names: list[str], **wanted: Any) -> Result:
    """Run the operation with these hosts in the group vault. All servers are in the inventory."""
    hosts = [{"name": name, "has_data": disk(ceremony.cluster[name])} for name in names]
    asked = list(dict.fromkeys([*names, *wanted.get("remove", [])]))
    options = {
        "nodes": arguments(ceremony, [name for name in asked if name in [*THREE, "n4"]]),
        "ca_file": str(ceremony.cluster.ca_file),
        "token": ceremony.root_token().reveal(),
        "timeout": 3.0,
        "hosts": hosts,
        "patience": 40.0,
        **wanted,
    }
    return run_plugin("membership", **options)


def started(server: Server) -> None:
    server.start()
    server.wait_for_port()


def lose_disk(server: Server) -> None:
    server.kill()
    shutil.rmtree(server.directory / "raft")
    (server.directory / "raft").mkdir()


def join(ceremony: Ceremony, names: list[str]) -> None:
    ceremony.unseal("alice", "bob", nodes=arguments(ceremony, names)).succeeded()


def leader(ceremony: Ceremony) -> str:
    active = [
        server.name for server in ceremony.cluster.servers if runs(server) and ceremony.api(server).health().role == "active"
    ]
    assert len(active) == 1, active
    return active[0]


def test_only_members_have_raft_data_on_their_disk(cluster: Ceremony) -> None:
    new = cluster.cluster["n4"]
    assert all(damage.has_raft_data(log_of(cluster.cluster[name])) for name in THREE)
    assert not damage.has_raft_data(log_of(new)), "it has never been started"
    started(new)
    assert log_of(new).stat().st_size > 0
    assert not damage.has_raft_data(log_of(new)), "it has been started but has not joined"


@pytest.mark.long
def test_sites_join_leave_and_are_replaced(cluster: Ceremony) -> None:
    assert membership(cluster, THREE).succeeded()["next"]["kind"] == "done"

    # A fourth server joins as a non-voter. The operation waits until it votes.
    four = [*THREE, "n4"]
    if not runs(cluster.cluster["n4"]):
        started(cluster.cluster["n4"])
    planned = membership(cluster, four, check_mode=True).succeeded()
    assert (planned["next"]["kind"], planned["changes"]) == ("add", ["n4"])
    join(cluster, four)
    assert membership(cluster, four).succeeded()["next"]["kind"] == "done"

    # Only members that the operator names are removed. A name that is not a member is reported.
    assert "-e remove=n4" in membership(cluster, THREE).refused()
    nothing = membership(cluster, four, remove=["n5"]).succeeded()
    assert (nothing["next"]["kind"], nothing["changed"]) == ("done", False)
    assert "neither a member of Raft" in str(nothing["notes"])

    # The active node is removed. It steps down first.
    leaving = leader(cluster)
    staying = [name for name in four if name != leaving]
    assert "step down" in str(membership(cluster, staying, remove=[leaving], check_mode=True).succeeded()["next"])
    assert membership(cluster, staying, remove=[leaving], act=leaving, check_mode=True).succeeded()["removals"] == [leaving]
    gone = membership(cluster, staying, remove=[leaving], act=leaving).succeeded()
    assert gone["changed"]
    assert leaving not in gone["peers"]
    now = leader(cluster)
    assert now != leaving

    # It cannot join again with its old data.
    former = cluster.cluster[leaving]
    assert "-e wipe=true" in membership(cluster, four).refused()
    emptied = membership(cluster, four, remove=[leaving], wipe=True, check_mode=True).succeeded()
    assert emptied["changes"] == [leaving, leaving], "emptied, and added"
    former.kill()

    # While one of three members is lost, no other member can be removed. A new host that reuses the lost member's name does
    # not take its place as a voter.
    lost = next(name for name in staying if name != now)
    third = next(name for name in staying if name not in (lost, now))
    lose_disk(cluster.cluster[lost])
    assert lost in membership(cluster, [now, lost], remove=[third], patience=15.0).refused()
    started(cluster.cluster[lost])
    assert f"-e remove={lost}" in membership(cluster, staying).refused()
    planned = membership(cluster, staying, remove=[lost]).succeeded()
    assert planned["changes"] == [lost, lost]
    assert "dead" in planned["plan"][0]
    membership(cluster, staying, remove=[lost], act=lost).succeeded()
    join(cluster, staying)
    assert membership(cluster, staying, remove=[lost]).succeeded()["next"]["kind"] == "done", (
        "the same request can be repeated"
    )
    assert leader(cluster) in staying


@pytest.mark.long
def test_a_removal_continues_after_each_interruption(cluster: Ceremony) -> None:
    four = [*THREE, "n4"]
    for server in cluster.cluster.servers:
        if not runs(server):
            lose_disk(server)
            started(server)
    join(cluster, four)
    assert membership(cluster, four).succeeded()["next"]["kind"] == "done"
    leaving = leader(cluster)
    staying = [name for name in four if name != leaving]

    steps: list[str] = []
    while (step := membership(cluster, staying, remove=[leaving]).succeeded()["next"]["kind"]) != "done":
        steps.append(step)
        assert len(steps) < 10, steps  # the same node can be elected again
        assert interrupted(lambda: membership(cluster, staying, remove=[leaving], act=leaving).succeeded(), after=1)
    assert (steps[0], steps[-1]) == ("step down", "remove")
    assert sorted(membership(cluster, staying).succeeded()["peers"]) == staying


def test_membership_changes_need_a_login(cluster: Ceremony) -> None:
    assert "OIDC_ACCESS_TOKEN" in membership(cluster, THREE, token="", patience=0.0).refused()
