"""Runs rekeys on a cluster of three voters."""

from collections.abc import Iterator
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.products import OPENBAO
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server as Client
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.policies import fill_in
from testkit.authority import Authority
from testkit.local.cluster.ceremony import Ceremony
from testkit.local.plugins import Result, run_plugin
from testkit.local.servers import Cluster
from testkit.paths import ROOT
from testkit.pgp_homes import PgpHome
from testkit.waiting import wait_for

STEPS = ("begin", "give", "verify", "close")
INIT = "sys/rotate/root/init"


def operators_token(ceremony: Ceremony) -> Secret:
    """Return a token with the policy of the operators' role."""
    root = ceremony.client(ceremony.cluster.servers[0])
    template = (ROOT / "files/policies/operator.hcl").read_text()
    root.write("sys/policies/acl/operator", {"policy": fill_in("operator", template, OPENBAO.operator_api, {})})
    response = root.write("auth/token/create-orphan", {"policies": ["operator"], "ttl": "2h"})
    return Secret(str(response["auth"]["client_token"]))


class Rekey:
    """Runs rekeys of a cluster as its operators. `copies`: the copies of the unseal bundle on the nodes."""

    def __init__(self, ceremony: Ceremony) -> None:
        self.ceremony = ceremony
        self.cluster = ceremony.cluster
        self.token = operators_token(ceremony)
        self.operators = ceremony.operators
        self.copies = {server.name: ceremony.bundle_file.read_text() for server in self.cluster.servers}

    @property
    def names(self) -> list[str]:
        return [server.name for server in self.cluster.servers]

    def compare(self, **arguments: Any) -> Result:
        """Compare the copies of the bundle, and copy the newest one to the nodes, as every playbook does first."""
        result = self.ceremony.init(node_bundles=self.copies, operators=self.operators, **arguments).succeeded()
        self.copies = dict.fromkeys(self.copies, result["bundle"])
        return result

    def step(self, step: str, *names: str, **arguments: Any) -> Result:
        options = {
            "operators": self.operators,
            "threshold": 2,
            "bundle_file": str(self.ceremony.bundle_file),
            "gnupg_homes": self.ceremony.homes(*names),
            "token": self.token.reveal(),
            "step": step,
            "safe_nodes": self.names,
        }
        return self.ceremony.run("rekey", **{**options, **arguments})

    def run(self, *names: str, steps: tuple[str, ...] = STEPS, **arguments: Any) -> str:
        """Run steps of the playbook as some operators, and return the messages."""
        self.compare(threshold=arguments.get("threshold", 2))
        messages: list[str] = []
        for step in steps:
            result = self.step(step, *names, **arguments).succeeded()
            self.copies = dict.fromkeys(self.copies, result["bundle"])
            messages += result["messages"]
        return "\n".join(messages)

    def client(self, name: str) -> Client:
        return self.ceremony.client(self.cluster[name], self.token)

    def leader(self) -> str:
        found: list[str] = []

        def one_is_active() -> bool:
            found[:] = [s.name for s in self.cluster.servers if self.ceremony.api(s).health().role == "active"]
            return len(found) == 1

        wait_for(one_is_active, 60)
        return found[0]

    def step_down(self) -> None:
        leader = self.leader()
        run_plugin(
            "step_down",
            nodes=self.cluster.arguments,
            ca_file=str(self.cluster.ca_file),
            token=self.token.reveal(),
            node=leader,
        ).succeeded()

    @property
    def bundle(self) -> dict[str, Any]:
        return self.ceremony.bundle

    def unseals(self, name: str, *operators: str) -> bool:
        """Restart a node, and return whether the shares of some operators unseal it."""
        self.cluster[name].restart()
        result = self.ceremony.unseal(*operators)
        return not result.failed and {n["name"]: n["sealed"] for n in result["nodes"]}[name] is False


@pytest.fixture(scope="module")
def running(tmp_path_factory: pytest.TempPathFactory, authority: Authority, people: dict[str, PgpHome]) -> Iterator[Rekey]:
    """A cluster with three voters."""
    directory = tmp_path_factory.mktemp("rekey")
    servers = Cluster(directory / "servers", ["n1", "n2", "n3"], authority, patience=5)  # prevents unplanned elections
    servers.start()
    try:
        ceremony = Ceremony(servers, people, directory / "controller")
        ceremony.stand_up()
        yield Rekey(ceremony)
    finally:
        servers.stop()
