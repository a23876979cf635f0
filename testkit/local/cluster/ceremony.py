"""Runs the operations of a key ceremony in tests, with the options of one cluster, and decrypts its keys for comparison."""

import base64
import json
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server as Client
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from testkit.local.plugins import Result, run_plugin
from testkit.local.servers import Cluster, Server
from testkit.pgp_homes import PgpHome
from testkit.waiting import wait_for

OPERATORS = ("alice", "bob", "carol")
# vault_server_state of a node whose server is stopped until it can join.
WAITING = {"has_raft_data": False, "tls_files": [{"mode": "0600"}], "running": False, "starts_at_boot": False}


@dataclass
class Ceremony:
    cluster: Cluster
    people: dict[str, PgpHome]
    controller: Path
    outputs: list[str] = field(default_factory=list)

    def __post_init__(self) -> None:
        keys = self.controller.parent / "keys"
        keys.mkdir(exist_ok=True)
        self.operators = [
            {"name": name, "pgp_key_file": str(home.export(keys / f"{name}.asc")), "shares": 1}
            for name, home in self.people.items()
        ]

    @property
    def bundle_file(self) -> Path:
        return self.controller / "unseal-bundle.json"

    @property
    def bundle(self) -> dict[str, Any]:
        content: dict[str, Any] = json.loads(self.bundle_file.read_text())
        return content

    def homes(self, *names: str) -> list[str]:
        return [str(self.people[name].path) for name in names]

    def run(self, operation: str, **arguments: Any) -> Result:
        options: dict[str, Any] = {
            "nodes": self.cluster.arguments,
            "ca_file": str(self.cluster.ca_file),
            "timeout": 3.0,
            **arguments,
        }
        result = run_plugin(operation, **options)
        self.outputs.append(result.output)
        return result

    def preflight(self, **arguments: Any) -> Result:
        return self.run("preflight", **{"operators": self.operators, "threshold": 2, **arguments})

    @property
    def init_arguments(self) -> dict[str, Any]:
        return {
            "operators": self.operators,
            "threshold": 2,
            "root_token_operator": "alice",
            "cluster_name": "test",
            "bundle_file": str(self.bundle_file),
        }

    def init(self, **arguments: Any) -> Result:
        return self.run("initialise", **{**self.init_arguments, **arguments})

    def unseal(self, *names: str, **arguments: Any) -> Result:
        return self.run("unseal", **{"bundle_file": str(self.bundle_file), "gnupg_homes": self.homes(*names), **arguments})

    def revoke_root(self, *names: str, **arguments: Any) -> Result:
        return self.run("revoke_root", bundle_file=str(self.bundle_file), gnupg_homes=self.homes(*names), **arguments)

    def stand_up(self) -> None:
        """Initialise and unseal the cluster, and wait until it can lose a member.

        Members become voters one at a time. While only two of them vote, the loss of either one stops the cluster.
        """
        self.init().succeeded()
        self.unseal("alice", "bob").succeeded()
        self.await_voters()

    def await_voters(self, seconds: float = 60) -> None:
        """Wait until every member is a voter, some seconds after it has joined. Only a voter can become active."""
        client = self.client(self.cluster.servers[0])

        def members() -> list[dict[str, Any]]:
            found: list[dict[str, Any]] = (client.read("sys/storage/raft/configuration") or {})["config"]["servers"]
            return found

        def all_vote() -> bool:
            return {member["node_id"] for member in members() if member["voter"]} == {
                server.name for server in self.cluster.servers
            }

        wait_for(all_vote, seconds, lambda: f"members: {members()}\n{self.cluster.journals()}")

    def client(self, server: Server, token: Secret | None = None) -> Client:
        """Return a client with a token. Default: the first root token, which must be in the bundle."""
        client = Client(server.node, str(self.cluster.ca_file), 5.0, 1)
        client.act_with(token or self.root_token())
        return client

    def api(self, server: Server) -> Api:
        return Api(server.node, str(self.cluster.ca_file), 5.0)

    def clear_share(self, number: int) -> Secret:
        share = self.bundle["shares"][number - 1]
        return self._decrypt(share["operator"], share["message"])

    def root_token(self) -> Secret:
        token = self.bundle["root_token"]
        return self._decrypt(token["operator"], token["message"])

    def _decrypt(self, operator: str, message: str) -> Secret:
        return Secret(self.people[operator].gpg("--decrypt", stdin=base64.b64decode(message)).decode().strip())

    @property
    def wrong_share(self) -> Secret:
        """An invalid share that the server does not reject on submission, because its x coordinate (last byte) is unique."""
        taken = {bytes.fromhex(self.clear_share(number + 1).reveal())[-1] for number in range(len(self.bundle["shares"]))}
        free = next(point for point in range(1, 256) if point not in taken)
        return Secret((b"\x5a" * 32 + bytes([free])).hex())

    def submit_wrong_share(self, server: Server) -> None:
        """Send a wrong share, as anybody who reaches the node can."""
        status = self.api(server).submit_share(self.wrong_share, 5.0)
        assert status.progress >= 1


def wait_for_challenge(ceremony: Ceremony, server: Server) -> None:
    """Wait until the node has its join challenge. Then it accepts shares."""
    deadline = time.monotonic() + 60
    while not ceremony.api(server).seal_status().initialized:
        assert time.monotonic() < deadline, server.journal()
        time.sleep(0.1)
