"""A configured cluster of three server processes, with faults, and with our operations in the order of their playbooks.

The operations and the nodes' job use the real policies. This module does what systemd and its journal do on a host.
"""

import re
import shutil
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from ansible_collections.egi.secrets.plugins.module_utils.errors import NodeError
from ansible_collections.egi.secrets.plugins.module_utils.node import damage, missing_key, settings, state
from ansible_collections.egi.secrets.plugins.module_utils.node_api.api import Api
from ansible_collections.egi.secrets.plugins.module_utils.node_api.settings import Member, Settings
from ansible_collections.egi.secrets.plugins.module_utils.programs.users_path import standby
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import observe_nodes
from testkit.authority import Authority
from testkit.local.cluster.ceremony import Ceremony
from testkit.local.cluster.network import Network
from testkit.local.configured import OPERATOR, Provider, declared
from testkit.local.plugins import Result
from testkit.local.servers import LOOPBACK, Cluster
from testkit.paths import ROOT
from testkit.waiting import wait_for

NAMES = ("n1", "n2", "n3")
PATIENCE = 180  # seconds; only guards against a hanging test
_CONFIGURATION = """
raw_storage_endpoint = true
telemetry {
  prometheus_retention_time = "1m"
  disable_hostname          = true
}
audit "file" "first" {
  options {
    file_path = "discard"
  }
}
"""


@contextmanager
def three_nodes(directory: Path, authority: Authority, people) -> Iterator[ThreeNodes]:
    """Run the cluster."""
    cluster = Cluster(directory, list(NAMES), authority, patience=3)
    with Network(cluster.servers) as network:
        try:
            yield ThreeNodes(Ceremony(cluster, people, directory / "controller"), network)
        finally:
            cluster.stop()


class ThreeNodes:
    """A running three-node cluster.

    `written` contains every acknowledged write. `kept_sealed` names the nodes that `unseal` skips.
    """

    def __init__(self, ceremony: Ceremony, network: Network) -> None:
        self.ceremony, self.cluster, self.network = ceremony, ceremony.cluster, network
        self.written: dict[str, dict[str, str]] = {}
        self.kept_sealed: set[str] = set()
        self._provider, self._log_start = Provider(), {}
        for server in self.cluster.servers:
            file = server.directory / "server.hcl"
            file.write_text(file.read_text() + _CONFIGURATION)
            self.restart(server.name)
        ceremony.init(timeout=60.0).succeeded()
        self.unseal()
        ceremony.await_voters(PATIENCE)
        self._root = ceremony.root_token()
        self.configure(token=self._root.reveal())
        home, role = self.cluster.directory, "auth/approle/role/backup"
        (home / "approle").mkdir()
        (home / "approle/role-id").write_text(self.root().read(f"{role}/role-id")["role_id"])
        (home / "approle/secret-id").write_text(self.root().write(f"{role}/secret-id", {})["data"]["secret_id"])
        shutil.copy(self.cluster.ca_file, home / "ca.crt")

    # --- hosts

    def restart(self, name: str) -> None:
        server = self.cluster[name]
        server.kill()
        log = server.directory / "server.log"
        self._log_start[name] = log.stat().st_size if log.exists() else 0
        shutil.copy(server.directory / "server.hcl", server.directory / "started.hcl")
        server.restart()

    def edit(self, name: str, old: str, new: str) -> None:
        file = self.cluster[name].directory / "server.hcl"
        file.write_text(re.sub(old, new, file.read_text()))

    def has_sealed_itself(self, name: str) -> bool:
        log = (self.cluster[name].directory / "server.log").read_bytes()[self._log_start[name] :].decode(errors="replace")
        return bool(re.search(missing_key.FAILED_ELECTION, log, re.MULTILINE))

    def state(self, name: str) -> dict:
        """Return the parts of the result of node_state that the operations use."""
        server = self.cluster[name]
        started, wanted = ((server.directory / file).read_text() for file in ("started.hcl", "server.hcl"))
        return {
            "server": state.server_of(server.socket),
            "settings": {"audit": settings.audit_devices(started)},
            "sealed_itself": self.has_sealed_itself(name),
            "restart_pending": ["server.hcl changed"] if started != wanted else [],
        }

    def job_settings(self, name: str) -> Settings:
        home = self.cluster.directory
        members = tuple(Member(server.name, server.url, LOOPBACK, host=server.name) for server in self.cluster.servers)
        return Settings(name, home, home, home, 1, 1, 1, 1, 1, members, directory=home)

    def run_jobs(self) -> None:
        """Run the job that each node runs every minute."""
        for name in NAMES:
            if name not in self.network.cut:  # on a disconnected node, the job would only time out
                home = self.cluster[name].directory
                standby.update(Api(self.job_settings(name)), home / "takeover.json", home / "started.hcl")

    # --- the cluster

    def roles(self) -> dict[str, str]:
        return {
            node.name: node.role for node in observe_nodes([self.ceremony.api(server) for server in self.cluster.servers])
        }

    def wait(self, condition, what: str) -> None:
        wait_for(condition, PATIENCE, lambda: f"Waited for {what}. {self.roles()}\n{self.cluster.journals()}")

    def active_now(self) -> str:
        found = [name for name, role in self.roles().items() if role == "active"]
        return found[0] if len(found) == 1 and found[0] not in self.network.cut else ""

    def active(self) -> str:
        seen = []
        self.wait(lambda: seen.append(self.active_now()) or seen[-1], "an active node")
        return seen[-1]

    def root(self, name: str = ""):
        return self.ceremony.client(self.cluster[name or self.active()], self._root)

    def try_write(self) -> bool:
        path, value = f"secrets/test/{len(self.written)}", {"value": f"number {len(self.written)}"}
        if active := self.active_now():
            with suppress(NodeError):
                self.root(active).write(path, value)
                self.written[path] = value
        return path in self.written

    def wait_until_caught_up(self, name: str) -> None:
        index, socket = self.ceremony.api(self.cluster[self.active()]).raft_index(), self.cluster[name].socket
        self.wait(lambda: (state.server_of(socket)["applied_index"] or 0) >= index, f"entry {index} on {name}")

    def wait_until_key_is_withdrawn(self) -> None:
        """Wait for the end of the two minutes in which the active node offers a new key to the standbys."""
        root = self.root()
        assert root.names("sys/raw/core/upgrade/"), "no key is offered"
        wait_for(lambda: not root.names("sys/raw/core/upgrade/"), 2 * PATIENCE)

    def elect(self, name: str) -> str:
        """Kill the active node while only this standby has the last entry, so that it wins. Return the killed node."""
        active = self.active()
        (other,) = set(NAMES) - {active, name}
        self.network.cut.add(other)
        self.wait(self.try_write, f"a write without {other}")
        active = self.active()
        if active != name:
            self.cluster[active].kill()
        self.network.cut.remove(other)
        return active

    # --- operations

    def run(self, operation: str, *, names=NAMES, ssh: bool = True, **options) -> Result:
        """Run an operation as an operator. If `ssh` is true, pass it the host state that its playbook reads over SSH."""
        nodes = [self.cluster[name].argument | {"vault_server_state": self.state(name) if ssh else None} for name in names]
        return self.ceremony.run(operation, nodes=nodes, timeout=15.0, jwt=self._provider.token(OPERATOR), **options)

    def submit_shares(self, **options) -> Result:
        names = [name for name in NAMES if name not in self.kept_sealed]
        return self.run("unseal", names=names, unseal_timeout=40, **self._keys(), **options)

    def unseal(self, **options) -> None:
        result = self.submit_shares(**options)
        # A node that is elected without the current encryption key seals itself, which can also happen during this run.
        # Restart it and unseal again, as an operator would.
        while blocked := [name for name in NAMES if self.has_sealed_itself(name)]:
            for name in blocked:
                self.restart(name)
            result = self.submit_shares(**options)
        result.succeeded()

    def configure(self, **login) -> None:
        """Apply the configuration, with another rate limit each time."""
        quota = {"name": "logins", "settings": {"path": "auth/jwt/login", "rate": 500 + len(self.written)}}
        wanted = declared(self._provider, quotas=[quota], budgets=True)
        wanted["roles"][-1]["settings"] = {"token_type": "batch", "token_policies": []}
        policies = str(ROOT / "files/policies")
        self.run("configure", declared=wanted, policy_dir=policies, login_role="configurator", **login).succeeded()

    def rekey(self) -> Result:
        """Run the steps of a rekey until one fails, and return the last result."""
        self.ceremony.init(node_bundles=dict.fromkeys(NAMES, self.ceremony.bundle_file.read_text()), timeout=15.0)
        for step in ("begin", "give", "verify", "close"):
            holders = {"operators": self.ceremony.operators, "threshold": 2}
            nodes = [server.name for server in self.ceremony.cluster.servers]
            result = self.run("rekey", step=step, anew=True, safe_nodes=nodes, **holders, **self._keys())
            if result.failed:
                break
        return result

    def replace(self, name: str) -> None:
        """Replace a member by a server with the same name and an empty disk."""
        server = self.cluster[name]
        server.kill()
        shutil.rmtree(server.directory / "raft")
        (server.directory / "raft").mkdir()
        (server.directory / "takeover.json").unlink(missing_ok=True)
        self.restart(name)
        self.wait(lambda: "dead" in self._membership(remove=[name])["plan"][0], f"autopilot to miss {name}")
        self._membership(remove=[name], act=name)
        self.unseal(new_members=[name])  # the active node's metrics list a removed member for up to a minute
        self.run("takeover", joined=name).succeeded()
        assert self._membership()["next"]["kind"] == "done"

    def gate(self, restart: str = "", patience: float = PATIENCE) -> Result:
        return self.run("wait_until_healthy", restart=restart, voter_timeout=patience)

    def rolling_restart(self) -> list[str]:
        """Restart the nodes with a pending restart as upgrade_cluster does, and return them."""
        repairs, active = self.run("takeover").succeeded()["repairs"], self.active()
        others = [name for name in NAMES if name not in repairs and self.state(name)["restart_pending"]]
        order = repairs + sorted(others, key=lambda name: name == active)
        for name in order:
            self.gate(name).succeeded()
            self.run("step_down", node=name).succeeded()
            self.gate(name).succeeded()
            self.restart(name)
            if name in repairs:
                self.run("takeover", restarted=name).succeeded()
            self.unseal()
        self.gate().succeeded()
        return order

    def _membership(self, **options) -> Result:
        logs = {server.name: server.directory / "raft/raft/raft.db" for server in self.cluster.servers}
        hosts = [{"name": name, "has_data": damage.has_raft_data(log)} for name, log in logs.items()]
        return self.run("membership", hosts=hosts, patience=PATIENCE, **options).succeeded()

    def _keys(self) -> dict:
        return {"bundle_file": str(self.ceremony.bundle_file), "gnupg_homes": self.ceremony.homes("alice", "bob")}
