"""Measure the operations whose work grows with the number of users, on three server processes with two audit files.

Each user has an entity, a token and ten secrets of 300 bytes. Prints a Markdown table, and writes bench/results/scale.json.
CPU is the sum of all servers, and memory is the peak resident size of the server that used the most CPU.
"""

import argparse
import json
import os
import secrets
import shutil
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import asdict, dataclass
from itertools import pairwise
from pathlib import Path

from bench.service import POLICIES, PROJECT

# isort: split
from ansible_collections.egi.secrets.plugins.module_utils.common import background
from ansible_collections.egi.secrets.plugins.module_utils.errors import NodeError
from ansible_collections.egi.secrets.plugins.module_utils.node_api import cluster as backups
from ansible_collections.egi.secrets.plugins.module_utils.node_api.settings import Member, Settings
from ansible_collections.egi.secrets.plugins.module_utils.snapshots.temporary import temporary_server
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from testkit.authority import Authority
from testkit.local.configured import Configured, declared
from testkit.local.plugins import run_plugin
from testkit.local.servers import LOOPBACK, Cluster, server_binary
from testkit.waiting import wait_for

SECRETS = 10  # of each user
PATIENCE = 900.0  # seconds
STATUS_ENTITIES = 500  # as in show_status.yml


@dataclass(frozen=True)
class Cost:
    """What an operation has cost."""

    users: int
    operation: str
    seconds: float
    cpu_seconds: float
    memory_mb: float


class MeasuredCluster:
    """A configured cluster with three voters, and the operations to measure."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.snapshot = cluster, cluster.directory / "backup.snap"
        self.apis = [Api(node, str(cluster.ca_file), 30.0) for node in cluster.nodes]
        for server in cluster.servers:
            with (server.directory / "server.hcl").open("a") as file:
                for name in ("one", "two"):  # the paths must be the same on all nodes. Only the active one writes
                    file.write(
                        f'audit "file" "{name}" {{\n options {{ file_path = "{cluster.directory / name}.log" }}\n}}\n'
                    )
        self.configured = Configured.start(cluster, POLICIES)
        for server in cluster.servers[1:]:
            self.configured.unseal(server)
        self.declared = declared(self.configured.provider, quotas=[], services=[{"name": "backup", "addresses": [LOOPBACK]}])
        self.declared["roles"] = [role for role in self.declared["roles"] if role["name"] != "backup"]
        self.configured.run(self.declared).succeeded()
        root, role, folder = self.root(), "auth/approle/role/backup", cluster.directory / "approle"
        folder.mkdir()
        (folder / "role-id").write_text((root.read(f"{role}/role-id") or {})["role_id"])
        (folder / "secret-id").write_text(root.write(f"{role}/secret-id", {})["data"]["secret_id"])
        self.wait_for_voters()

    def root(self) -> Server:
        """Return the API of the active node, with the root token."""
        server = Server(active_node(self.apis)[0].node, str(self.cluster.ca_file), 60.0, 16)
        server.act_with(Secret(self.configured.root))
        return server

    def wait_for_voters(self) -> None:
        """Wait until the cluster can lose a member."""

        def all_vote() -> bool:
            state = self.root().read("sys/storage/raft/autopilot/state") or {}
            return bool(state.get("healthy")) and len(state["voters"]) == len(self.apis)

        wait_for(all_vote, PATIENCE, self.cluster.journals)

    def fill(self, users: range) -> None:
        """Let these users log in, and store their secrets."""
        root = self.root()

        def add(number: int) -> bool:
            try:
                root.write("auth/jwt/login", {"jwt": self.configured.provider.token(subject(number))})
                for name in range(SECRETS):
                    root.write(f"secrets/users/{subject(number)}/secret{name}", {"value": secrets.token_hex(150)})
            except NodeError as error:  # the load can cause an election
                print(error, file=sys.stderr)
                return False
            return True

        root.each(users, lambda number: wait_for(lambda: add(number), PATIENCE))
        self.wait_for_voters()

    def back_up(self) -> None:
        """Download and check a snapshot, as the hourly backup does."""
        home = self.cluster.directory
        members = tuple(Member(server.name, server.url, LOOPBACK) for server in self.cluster.servers)
        backups.take(Settings("bench", home, home, home, 1, 1, 1, 1, 1, members, directory=home), self.snapshot)

    def verify(self) -> None:
        """Restore that snapshot to a temporary server, as the receiver of a backup does."""
        with temporary_server(server_binary(), self.snapshot.stat().st_size, self.snapshot.parent) as server:
            assert server.restore(self.snapshot) == (1, 1)

    def status(self) -> None:
        """Compare the configuration and list the entities, as the status does."""
        jwt = self.configured.operator_token
        self.configured.drift(self.declared, most_entities=STATUS_ENTITIES, login_role="operator", jwt=jwt).succeeded()

    def block(self, number: int) -> None:
        """Block a user."""
        nodes, ca_file, jwt = self.cluster.arguments, str(self.cluster.ca_file), self.configured.operator_token
        run_plugin("person", person=subject(number), state="blocked", nodes=nodes, ca_file=ca_file, jwt=jwt).succeeded()

    def fail_over(self, active: str) -> None:
        """Kill the active node, and wait until another one accepts a write."""
        self.cluster[active].kill()
        self.root().write("secrets/bench", {"after": active})

    def wipe(self, name: str) -> None:
        """Remove a killed member, and start it with an empty disk."""
        self.root().write("sys/storage/raft/remove-peer", {"server_id": name})
        data = self.cluster[name].directory / "raft"
        shutil.rmtree(data)
        data.mkdir()
        self.cluster[name].restart()

    def join(self, name: str) -> None:
        """Unseal that node, and wait until it has all data."""
        index, api = active_node(self.apis)[0].raft_index(), next(api for api in self.apis if api.node.name == name)
        self.configured.unseal(self.cluster[name])
        wait_for(lambda: api.raft_index() >= index, PATIENCE, self.cluster[name].journal)


def subject(number: int) -> str:
    """Return a subject like those of Check-in."""
    return f"{number:064x}@egi.eu"


def server_processes() -> Iterator[tuple[str, float, float]]:
    """Yield the id, CPU seconds and resident MB of each child process. See proc_pid_stat(5)."""
    for path in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):  # it has ended
            fields = (path / "stat").read_text().rpartition(")")[2].split()
            if int(fields[1]) == os.getpid():
                cpu = (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
                yield path.name, cpu, int(fields[21]) * os.sysconf("SC_PAGE_SIZE") / 1e6


def measure(users: int, operation: str, run: Callable[[], None]) -> Cost:
    """Run an operation, and sample the servers meanwhile."""
    before, ended = {pid: cpu for pid, cpu, _ in server_processes()}, threading.Event()
    used: dict[str, tuple[float, float]] = {}

    def sample() -> None:
        is_last = False
        while not is_last:
            is_last = ended.wait(0.1)
            for pid, cpu, memory in server_processes():
                used[pid] = (cpu - before.get(pid, 0), max(memory, used.get(pid, (0, 0))[1]))

    sampling, began = background.start(sample), time.monotonic()
    run()
    seconds = time.monotonic() - began
    ended.set()
    sampling.result()
    cost = Cost(users, operation, seconds, sum(cpu for cpu, _ in used.values()), max(used.values())[1])
    print(cost, file=sys.stderr)
    return cost


def measure_all(service: MeasuredCluster, users: int) -> Iterator[Cost]:
    """Measure each operation once."""
    yield measure(users, "Backup: download", service.back_up)
    yield measure(users, f"Backup: verification of {service.snapshot.stat().st_size / 1e6:.1f} MB", service.verify)
    yield measure(users, "Requests of the status", service.status)
    yield measure(users, "Block of a user", lambda: service.block(users - 1))
    active = service.root().node.name
    yield measure(users, "Failover, until the first write", lambda: service.fail_over(active))
    service.wipe(active)
    yield measure(users, "Join, until the node has all data", lambda: service.join(active))


def main() -> None:
    """Fill one cluster to each size in turn, and measure it."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--users", type=int, nargs="+", default=[2000, 20000], help="sizes (default: %(default)s)")
    sizes = sorted(set(parser.parse_args().users))
    if sizes[0] < 1:
        parser.error("--users must be 1 or more")
    costs: list[Cost] = []
    with tempfile.TemporaryDirectory(prefix="bench-", dir="/var/tmp") as directory:  # /tmp can be in memory
        cluster = Cluster(Path(directory), ["n1", "n2", "n3"], Authority(Path(directory)))
        try:
            service = MeasuredCluster(cluster)
            for filled, users in pairwise([0, *sizes]):
                service.fill(range(filled, users))
                costs += measure_all(service, users)
        finally:
            cluster.stop()
    print("| Users | Operation | Time | CPU of all servers | Peak memory of the busiest server |")
    print("| ---: | --- | ---: | ---: | ---: |")
    for cost in costs:
        figures = f"{cost.seconds:.1f} s | {cost.cpu_seconds:.1f} s | {cost.memory_mb:.0f} MB"
        print(f"| {cost.users:,} | {cost.operation} | {figures} |")
    results = PROJECT / "bench/results"
    results.mkdir(exist_ok=True)
    (results / "scale.json").write_text(json.dumps(list(map(asdict, costs)), indent=1) + "\n")


if __name__ == "__main__":
    main()
