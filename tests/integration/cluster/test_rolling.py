"""Tests two safeguards on real servers: the test restore of a snapshot, and the wait for a healthy cluster."""

import fcntl
import json
import os
import re
import signal
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.operator_shares import OperatorShares
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery.snapshot import SnapshotError, prove
from testkit.authority import Authority
from testkit.local.cluster.ceremony import Ceremony
from testkit.local.plugins import Result, run_plugin, start_plugin
from testkit.local.servers import Cluster, free_ports, server_binary
from testkit.pgp_homes import PgpHome

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def cluster(
    tmp_path_factory: pytest.TempPathFactory, authority: Authority, people: dict[str, PgpHome]
) -> Iterator[Ceremony]:
    """A cluster with three members."""
    directory = tmp_path_factory.mktemp("rolling")
    servers = Cluster(directory / "servers", ["n1", "n2", "n3"], authority)
    servers.start()
    try:
        ceremony = Ceremony(servers, people, directory / "controller")
        ceremony.stand_up()
        yield ceremony
    finally:
        servers.stop()


@pytest.fixture
def healthy(cluster: Ceremony) -> Ceremony:
    """The cluster with all members unsealed and healthy."""
    cluster.unseal("alice", "bob").succeeded()
    gate(cluster).succeeded()
    return cluster


def connection_options(ceremony: Ceremony) -> dict[str, Any]:
    return {
        "nodes": ceremony.cluster.arguments,
        "ca_file": str(ceremony.cluster.ca_file),
        "token": ceremony.root_token().reveal(),
        "timeout": 3.0,
    }


def gate(ceremony: Ceremony, patience: float = 30.0, **arguments: Any) -> Result:
    return run_plugin("wait_until_healthy", voter_timeout=patience, **connection_options(ceremony), **arguments)


def test_a_standby_that_receives_no_data_is_not_healthy(healthy: Ceremony) -> None:
    """A standby whose cluster port has changed still sends Raft heartbeats, so autopilot wrongly reports it as healthy."""
    active = gate(healthy)["leader"]
    standby = next(server for server in healthy.cluster.servers if server.name != active)
    file = standby.directory / "server.hcl"
    before = file.read_text()
    file.write_text(before.replace(f":{standby.cluster_port}", f":{free_ports(1)[0]}"))
    try:
        standby.restart()
        healthy.unseal("alice", "bob").succeeded()
        healthy.client(healthy.cluster[active]).write("cubbyhole/entry", {"a": "b"})

        assert f"{standby.name} is at Raft entry" in gate(healthy, patience=20).refused()
    finally:
        file.write_text(before)
        standby.restart()


def snapshot_options(ceremony: Ceremony, *names: str) -> dict[str, Any]:
    return {
        **connection_options(ceremony),
        "binary": str(server_binary()),
        "directory": str(ceremony.controller / "snapshots"),
        "label": "test",
        "bundle_file": str(ceremony.bundle_file),
        "gnupg_homes": ceremony.homes(*names),
    }


def snapshot(ceremony: Ceremony, *names: str, **arguments: Any) -> Result:
    return run_plugin("snapshot", **{**snapshot_options(ceremony, *names), **arguments})


def servers_in(directory: Path) -> list[int]:
    """Return the processes that were started with a configuration in a directory."""
    found = []
    for path in Path("/proc").glob("[0-9]*/cmdline"):
        with suppress(OSError):
            if f"-config={directory}".encode() in path.read_bytes():
                found.append(int(path.parent.name))
    return found


def await_(condition: Callable[[], bool], what: str, seconds: float = 60.0) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, f"Waited for {what}."
        time.sleep(0.02)


def left_behind(since: float = 0.0) -> list[Path]:
    """Return the temporary files left by test restores, including snapshot copies that servers made after `since`."""
    tmp = Path("/tmp")  # noqa: S108 - nothing is written there
    copies = [
        Path(entry.path)
        for entry in os.scandir(tmp)
        if since and re.match(r"snapshot\d", entry.name) and _since(entry, since)
    ]
    return [*tmp.glob("snapshot-trial-*"), *copies]


def _since(entry: os.DirEntry[str], moment: float) -> bool:
    try:
        return entry.stat().st_mtime >= moment
    except FileNotFoundError:  # removed by another server in the meantime
        return False


def test_a_snapshot_is_restored_and_unsealed_as_a_test(healthy: Ceremony, tmp_path: Path) -> None:
    began, kept = time.time(), tmp_path / "kept"
    assert snapshot(healthy, "alice", directory=str(kept), check_mode=True).succeeded().values["changed"]
    assert not kept.exists()

    one = snapshot(healthy, "alice", directory=str(kept)).succeeded()
    assert (one["opened"], one["missing"]) == (False, 1)
    both = snapshot(healthy, "alice", "bob", directory=str(kept)).succeeded()
    assert (both["opened"], both["missing"]) == (True, 0)

    path = Path(both["path"])
    assert path.stat().st_mode & 0o777 == 0o600
    assert path.parent.stat().st_mode & 0o777 == 0o700
    assert both["index"] > 0
    time.sleep(1.1)  # snapshot names have a resolution of one second
    snapshot(healthy, "alice", directory=str(kept), keep=1).succeeded()
    assert len(list(path.parent.glob("*"))) == 1
    assert not path.exists()
    await_(lambda: left_behind(began) == [], "an empty /tmp", 10)


def test_a_killed_run_leaves_no_server_and_the_next_run_cleans_up(
    healthy: Ceremony, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The temporary server may be unsealed, so it must end with the process that started it."""
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    monkeypatch.setattr(tempfile, "tempdir", None)  # so that this process reads TMPDIR again
    killed = start_plugin("snapshot", **snapshot_options(healthy, "alice", "bob"))
    await_(lambda: len(servers_in(tmp_path)) == 1, "the temporary server")
    killed.send_signal(signal.SIGKILL)
    killed.communicate()
    await_(lambda: servers_in(tmp_path) == [], "the end of the temporary server")
    assert len(list(tmp_path.iterdir())) == 1

    kept = healthy.controller / "snapshots"
    (unproven,) = kept.glob(".test.*.new")
    (data,) = kept.glob("snapshot-trial-*")
    partial = kept / ".test.x.new"
    partial.write_text("cut off")
    in_use = tmp_path / "snapshot-trial-of-another-run"
    in_use.mkdir()
    descriptor = os.open(in_use, os.O_RDONLY)
    fcntl.flock(descriptor, fcntl.LOCK_EX)
    snapshot(healthy, "alice").succeeded()
    os.close(descriptor)
    assert list(tmp_path.iterdir()) == [in_use]
    assert not partial.exists()
    assert not unproven.exists()
    assert not data.exists()


def test_a_snapshot_that_fails_its_test_restore_does_not_replace_an_older_one(healthy: Ceremony, tmp_path: Path) -> None:
    before = Path(snapshot(healthy, "alice", label="good").succeeded()["path"])
    time.sleep(1.1)  # snapshot names have a resolution of one second
    broken = tmp_path / "bao"
    broken.write_text("#!/bin/sh\nexit 1\n")
    broken.chmod(0o755)
    refused = snapshot(healthy, "alice", label="good", binary=str(broken), keep=1).refused()
    assert list(before.parent.glob("*good*")) == [before]
    assert f"was removed from {before.parent}" in refused


def test_errors_during_the_test_restore_are_reported(healthy: Ceremony, tmp_path: Path) -> None:
    broken = tmp_path / "bao"
    broken.write_text("#!/bin/sh\necho no such thing >&2\nexit 1\n")
    broken.chmod(0o755)
    assert "no such thing" in snapshot(healthy, "alice", binary=str(broken)).refused()
    assert "cannot be run" in snapshot(healthy, "alice", binary=str(tmp_path / "none")).refused()
    assert "OIDC_ACCESS_TOKEN" in snapshot(healthy, "alice", token="").refused()
    file = tmp_path / "file"
    file.write_text("")
    assert "vault_cluster_snapshot_dir" in snapshot(healthy, "alice", directory=str(file / "x")).refused()
    assert left_behind() == []


def test_a_snapshot_of_another_cluster_is_refused(healthy: Ceremony) -> None:
    taken = Path(snapshot(healthy, "alice", label="other").succeeded()["path"])
    kept = bundle.require(str(healthy.bundle_file))
    box = OperatorShares(kept.keys, healthy.homes("alice", "bob"))
    with pytest.raises(SnapshotError, match=r"the snapshot was taken of another-cluster"):
        prove(server_binary(), taken, kept, box, "another-cluster")


def test_waiting_for_health_succeeds_only_if_the_cluster_tolerates_a_node_failure(healthy: Ceremony) -> None:
    leader = gate(healthy).succeeded()["leader"]
    victim = next(server for server in healthy.cluster.servers if server.name != leader)
    wrong = gate(healthy, patience=0, versions={"n2": "9.9.9"}).refused()
    assert "n2 runs 2." in wrong
    assert "should run 9.9.9" in wrong

    victim.kill()
    refused = gate(healthy, patience=1).refused()
    assert f"{victim.name} is unreachable" in refused
    victim.restart()
    assert f"{victim.name} is sealed" in gate(healthy, patience=0).refused()
    healthy.unseal("alice", "bob").succeeded()
    assert gate(healthy).succeeded()["leader"] == leader


def test_waiting_for_health_survives_a_change_of_the_active_node(healthy: Ceremony) -> None:
    before = gate(healthy).succeeded()["leader"]
    waiting = start_plugin("wait_until_healthy", voter_timeout=40.0, versions={}, **connection_options(healthy))
    healthy.cluster[before].restart()
    healthy.unseal("alice", "bob").succeeded()

    stdout, _ = waiting.communicate()
    assert not json.loads(stdout).get("failed"), stdout
