"""Gives each test a copy of a cluster that was initialised once, because a new member votes only after about ten seconds.

Do not use a copy if the initialisation or a join is the subject of the test: all members of a copy have been restarted.
"""

import shutil
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from testkit.authority import Authority
from testkit.local.cluster.ceremony import Ceremony
from testkit.local.servers import Cluster, Server, is_free
from testkit.pgp_homes import PgpHome
from testkit.waiting import wait_for


@dataclass
class Original:
    """The files of a stopped cluster. Raft stores the members' ports, so only one copy can run at a time.

    Attributes:
        prepare: changes the running cluster before it is stopped. It may add files to the controller's parent directory.
        patience: see `Cluster`.
    """

    directories: pytest.TempPathFactory
    authority: Authority
    people: dict[str, PgpHome]
    names: list[str]
    prepare: Callable[[Ceremony], None]
    patience: int = 1
    stopped: Ceremony | None = field(default=None, init=False)

    def copy(self, servers: Path, controller: Path) -> Ceremony:
        """Copy the Raft data and the unseal bundle into these directories. The servers are not started."""
        # Another run of the tests on this machine can take a port while no copy runs.
        if self.stopped is None or not all(map(is_free, self.stopped.cluster.ports)):
            self.stopped = self._initialise()
        cluster = Cluster(servers, self.names, self.authority, self.patience, self.stopped.cluster.ports)
        for server in self.stopped.cluster.servers:
            shutil.copytree(server.directory / "raft", cluster[server.name].directory / "raft", dirs_exist_ok=True)
        shutil.copytree(self.stopped.controller, controller)
        return Ceremony(cluster, self.people, controller)

    def _initialise(self) -> Ceremony:
        directory = self.directories.mktemp("original")
        cluster = Cluster(directory / "servers", self.names, self.authority, self.patience)
        try:
            cluster.start()
            ceremony = Ceremony(cluster, self.people, directory / "controller")
            ceremony.stand_up()
            self.prepare(ceremony)
        finally:
            cluster.stop()
        return ceremony


def leave_n2_behind(ceremony: Ceremony) -> None:
    """Give n1 a longer Raft log than n2, so that n1 wins an election between the two."""
    _await_standbys(ceremony)
    ceremony.cluster["n2"].kill()
    root = ceremony.client(ceremony.cluster["n1"])
    root.write("cubbyhole/entry", {"without": "n2"})
    root.delete("cubbyhole/entry")


def start_with_n1_active(ceremony: Ceremony) -> None:
    """Start and unseal a copy that was prepared by `leave_n2_behind`. n1 is active, as after `Ceremony.stand_up`."""
    ceremony.cluster.start()
    assert ceremony.unseal("alice", "bob", nodes=ceremony.cluster.arguments[:2]).succeeded()["active"] == "n1"
    ceremony.unseal("alice", "bob").succeeded()
    _await_standbys(ceremony)


def _await_standbys(ceremony: Ceremony) -> None:
    """Wait until the standbys have the data of n1, and know that it is active."""
    active, *standbys = ceremony.cluster.servers
    index = ceremony.api(active).raft_index()

    def follows(server: Server) -> bool:
        api = ceremony.api(server)
        return api.raft_index() >= index and api.leader_address() == active.url

    wait_for(lambda: all(map(follows, standbys)), 60, ceremony.cluster.journals)
