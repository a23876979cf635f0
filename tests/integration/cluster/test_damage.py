"""Real servers whose files are damaged."""

import os
import shutil
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.node import state
from ansible_collections.egi.secrets.plugins.module_utils.node_api import cluster as backup
from ansible_collections.egi.secrets.plugins.module_utils.node_api.settings import Member
from testkit.authority import Authority
from testkit.local.cluster.ceremony import Ceremony
from testkit.local.servers import LOOPBACK, Cluster, Server
from testkit.messages import Mentions
from testkit.pgp_homes import PgpHome
from testkit.waiting import wait_for

RUNBOOK = "docs/runbooks/damaged-node.md"


@pytest.fixture(scope="module")
def three(tmp_path_factory: pytest.TempPathFactory, authority: Authority, people: dict[str, PgpHome]) -> Iterator[Ceremony]:
    directory = tmp_path_factory.mktemp("damage")
    servers = Cluster(directory / "servers", ["n1", "n2", "n3"], authority)
    servers.start()
    try:
        ceremony = Ceremony(servers, people, directory / "controller")
        assert damage_of(servers["n3"]) is None, "it has not joined"
        ceremony.stand_up()
        wait_for(lambda: b"core/keyring" in (servers["n3"].directory / "raft/vault.db").read_bytes(), 60)
        assert damage_of(servers["n3"]) is None
        servers["n3"].kill()
        (servers["n3"].directory / "raft").rename(servers["n3"].directory / "good")
        yield ceremony
    finally:
        servers.stop()


@pytest.fixture
def server(three: Ceremony) -> Iterator[Server]:
    """A stopped standby with its data."""
    found = three.cluster["n3"]
    shutil.copytree(found.directory / "good", found.directory / "raft")
    (found.directory / "server.log").write_text("")
    yield found
    found.kill()
    shutil.rmtree(found.directory / "raft")


def damage_of(server: Server) -> Any:
    """Return the damage that node_state finds.

    The process replaces the systemd unit, and its output replaces the journal.
    """
    assert server.process
    code = server.process.poll()
    unit = {"active": "active", "pid": server.process.pid, "result": "success", "invocation": "1"}
    if code is not None:
        unit |= {"active": "failed", "pid": 0, "result": "exit-code" if code > 0 else "signal"}
    node = SimpleNamespace(
        raft_log=server.directory / "raft/raft/raft.db", listen_address=LOOPBACK, cluster_port=server.cluster_port
    )
    answers = state.server_of(server.socket) if code is None else None
    return state.damage_of(cast("state.Node", node), unit, answers, lambda _: (server.directory / "server.log").read_text())


def crash(server: Server) -> None:
    server.start()
    assert server.process
    assert server.process.wait(timeout=60) > 0


def test_a_stopped_and_a_sealed_member_have_no_damage(server: Server) -> None:
    assert damage_of(server) is None
    server.restart()
    assert damage_of(server) is None


@pytest.mark.parametrize("name", ["vault.db", "raft/raft.db"])
def test_missing_file_is_reported_even_after_the_server_recreates_it(server: Server, name: str) -> None:
    file = server.directory / "raft" / name
    file.unlink()
    stopped = damage_of(server)

    server.restart()

    assert damage_of(server) == stopped
    assert stopped["kind"] == "damaged"
    assert f"{file} is missing" in stopped["why"]


@pytest.mark.parametrize("name", ["vault.db", "raft/raft.db"])
def test_truncated_file_is_reported_before_and_after_the_crash(server: Server, name: str) -> None:
    file = server.directory / "raft" / name
    os.truncate(file, 8192)
    assert f"{file} is truncated after 8192 of" in damage_of(server)["why"]

    crash(server)

    assert damage_of(server)["kind"] == "damaged"
    assert "It crashes: fatal error: fault; [signal SIGBUS" in damage_of(server)["why"]


def test_start_failure_is_reported_with_the_servers_error(server: Server) -> None:
    for name in ("vault.db", "raft/raft.db"):
        (server.directory / "raft" / name).write_bytes(b"x" * 65536)

    crash(server)

    assert damage_of(server)["kind"] == "crashed"
    assert damage_of(server)["why"].endswith("failed to open bolt file: invalid database")


def test_member_without_a_database_is_skipped_and_others_are_unsealed(three: Ceremony, server: Server) -> None:
    (server.directory / "raft/vault.db").unlink()
    server.restart()
    other = three.cluster["n2"]
    other.restart()
    nodes = [*three.cluster.arguments[:2], server.argument | {"vault_server_state": {"damage": damage_of(server)}}]

    first = three.unseal("alice", nodes=nodes).refused()

    assert first == Mentions("No share", "to n3.", "n3 cannot use its data")
    assert RUNBOOK in first
    assert [three.api(each).seal_status().progress for each in (other, server)] == [1, 0]
    three.unseal("bob", nodes=nodes).refused()
    assert not three.api(other).seal_status().sealed


def test_the_replacement_does_not_wait_for_a_damaged_member(three: Ceremony, server: Server) -> None:
    os.truncate(server.directory / "raft/vault.db", 8192)
    crash(server)
    hosts = [{"name": "n1", "has_data": True}, {"name": "n2", "has_data": True}]
    hosts.append({"name": "n3", "has_data": True, "damage": damage_of(server)})

    plan = three.run("membership", token=three.root_token().reveal(), hosts=hosts, remove=["n3"], wipe=True)

    assert plan["next"]["kind"] == "refuse"
    assert plan.refused().endswith(f"Follow {RUNBOOK}.")


def test_backup_reports_an_active_node_that_is_missing_from_its_settings(three: Ceremony, tmp_path: Path) -> None:
    one, two = three.cluster.servers[:2]
    wait_for(lambda: {three.api(each).health().role for each in (one, two)} == {"active", "standby"}, 60)
    active, standby = (one, two) if three.api(one).health().role == "active" else (two, one)
    shutil.copy(three.cluster.ca_file, tmp_path / "ca.crt")
    settings = SimpleNamespace(host="infn", directory=tmp_path, members=[Member(standby.name, standby.url, LOOPBACK)])

    with pytest.raises(BackupError, match=f"{active.url},.* infn does not know.*Run egi"):
        backup.active(cast("Any", settings))
