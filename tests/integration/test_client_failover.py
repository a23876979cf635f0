"""`secrets-for-vm`, the program on the VM and `fedcloud` when the generic name is unavailable. Three real servers.

The generic name is localhost. Nodes are given as 127.0.0.1, which no certificate has.
"""

import json
import re
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server as Client
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from testkit.authority import Authority
from testkit.local.configured import Configured
from testkit.local.delivery import ADA, PASSWORD, Vm, user_data
from testkit.local.fedcloud.user import COMMAND, PACKAGE
from testkit.local.servers import LOOPBACK, Cluster, Server, free_ports
from testkit.manual import Page
from testkit.paths import ROOT
from testkit.stand_ins import broken_network as network
from testkit.waiting import wait_for

pytestmark = pytest.mark.long
CLIENTS = ("secrets-for-vm", "vm", "fedcloud")
NAMES = ("localhost", "hangs.test", "unknown.test")
PING = "/v1/sys/step-down"


@pytest.fixture(scope="module")
def service(tmp_path_factory: pytest.TempPathFactory, authority: Authority) -> Iterator[Configured]:
    """Three nodes. The first is active."""
    cluster = Cluster(tmp_path_factory.mktemp("nodes"), ["one", "two", "three"], authority, patience=2)
    for server in cluster.servers:
        authority.issue(server.fqdn, *NAMES)
    with Configured.running(cluster) as service:
        service.run().succeeded()
        root = service.client()
        root.write(f"secrets/users/{ADA}/app/db", {"password": PASSWORD})

        for server in cluster.servers[1:]:
            service.unseal(server)

        def all_vote() -> bool:
            members = (root.read("sys/storage/raft/configuration") or {})["config"]["servers"]
            return sum(member["voter"] for member in members) == 3

        wait_for(all_vote, 120, cluster.journals)
        yield service


@dataclass
class User:
    """Runs the clients. They cannot resolve names outside this machine."""

    service: Configured
    home: Path

    @property
    def ports(self) -> list[int]:
        return [server.port for server in self.service.cluster.servers]

    def command(self, client: str, address: str, nodes: str, *arguments: str) -> list[str]:
        if client == "fedcloud":
            return [*COMMAND, "secret", *(arguments or ("get", "app/db", "password"))]
        if client == "secrets-for-vm":
            return [sys.executable, str(ROOT / "files/delivery/secrets-for-vm"), *(arguments or ("app/db",))]
        vm, file = Vm(self.home, user_data(self.service, "app/db")), self.home / "etc/egi-secrets.json"
        file.write_text(json.dumps(json.loads(file.read_text()) | {"service": address, "nodes": nodes.split(",")}))
        return vm.command

    def start(self, command: list[str], address: str, nodes: str, **variables: str) -> subprocess.Popen[str]:
        (self.home / "sitecustomize.py").write_text(network.RESOLVER)
        ca, token = str(self.service.cluster.ca_file), self.service.provider.token(ADA)
        ours = {
            "https://vault.example.org:8200": address,
            "https://one.example.org:8200,https://two.example.org:8200": nodes,
        }
        variable, value = (
            Page("docs/client.md").section("Client-side failover").block("EGI_SECRETS_NODES=", ours).strip().split("=", 1)
        )
        environment = {
            "HOME": str(self.home),
            "PYTHONPATH": f"{self.home}:{PACKAGE}",
            variable: value,
            "FEDCLOUD_OIDC_AGENT_ACCOUNT": "",
            **dict.fromkeys(("VAULT_ADDR", "FEDCLOUD_VAULT_ENDPOINT"), address),
            **dict.fromkeys(("SSL_CERT_FILE", "REQUESTS_CA_BUNDLE"), ca),
            **dict.fromkeys(("OIDC_ACCESS_TOKEN", "FEDCLOUD_OIDC_ACCESS_TOKEN"), token),
        }
        return subprocess.Popen(
            command, env=environment | variables, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )

    def run(self, client: str, address: str, nodes: str, *arguments: str, **variables: str) -> tuple[int, str]:
        return wait_for_exit(self.start(self.command(client, address, nodes, *arguments), address, nodes, **variables))

    def was_served(self, client: str, code: int, output: str) -> bool:
        if client == "vm":
            return code == 0 and (self.home / "etc/egi-secrets/db/password").read_text() == PASSWORD
        return code == 0 and (output == PASSWORD if client == "fedcloud" else "can be opened once" in output)


def wait_for_exit(process: subprocess.Popen[str]) -> tuple[int, str]:
    try:
        output = process.communicate(timeout=90)[0]
    finally:
        process.kill()
    assert "Traceback" not in output, output
    return process.returncode, output


def name(port: int, host: str = "localhost") -> str:
    return f"https://{host}:{port}"


def nodes_at(*ports: int, host: str = LOOPBACK) -> str:
    return ",".join(name(port, host) for port in ports)


@pytest.fixture
def user(service: Configured, tmp_path: Path) -> User:
    return User(service, tmp_path)


@pytest.fixture
def relay(service: Configured, authority: Authority) -> Iterator[network.Relay]:
    with network.relay(service.cluster.servers[0], authority) as relay:
        yield relay


@pytest.fixture(scope="module")
def broken(service: Configured, authority: Authority, tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, str]]:
    """Addresses that do not work. A server that is not initialised responds like a sealed one."""
    others = Cluster(tmp_path_factory.mktemp("others"), ["sealed", "frozen"], authority)
    for server in others.servers:
        authority.issue(server.fqdn, *NAMES)
    sealed, frozen = others.servers
    with ExitStack() as stack:
        stack.callback(others.stop)
        others.start()
        assert frozen.process
        frozen.process.send_signal(signal.SIGSTOP)
        foreign = stack.enter_context(network.relay(service.cluster.servers[0], authority, "other.test"))
        yield {
            "refused": name(free_ports(1)[0]),
            "silent": name(stack.enter_context(network.silent())),
            "sealed": name(sealed.port),
            "frozen": name(frozen.port),
            "certificate": name(foreign.server_port),
            "no name": name(8200, "unknown.test"),
            "resolver hangs": name(8200, "hangs.test"),
        }
    assert foreign.seen == []


@pytest.mark.parametrize("client", CLIENTS)
@pytest.mark.parametrize("fault", ["refused", "silent", "sealed", "frozen", "certificate", "no name", "resolver hangs"])
def test_a_standby_is_used_when_the_generic_name_and_another_node_fail(user, broken, client, fault):
    result = user.run(client, broken[fault], f"{broken['frozen']},{nodes_at(user.ports[1])}")
    assert user.was_served(client, *result), result


@pytest.mark.parametrize("client", CLIENTS)
def test_nodes_are_reached_through_a_proxy(user, client):
    with network.proxy() as port:
        nodes = nodes_at(user.ports[1], host="node.test")
        result = user.run(client, name(free_ports(1)[0], "unknown.test"), nodes, https_proxy=f"http://{LOOPBACK}:{port}")
    assert user.was_served(client, *result), result


def test_user_data_has_the_fallback_nodes(user, broken, tmp_path):
    code, output = user.run("secrets-for-vm", broken["refused"], nodes_at(*user.ports))
    vm = Vm(tmp_path, output[output.index("Content-Type") :])

    result = wait_for_exit(user.start(vm.command, "", ""))

    assert (code, user.was_served("vm", *result)) == (0, True), result


@pytest.mark.parametrize("client", CLIENTS)
def test_a_node_whose_certificate_lacks_the_generic_name_gets_no_request(user, relay, client):
    """For example, a host that has taken over the DNS name of a former node."""
    address, nodes = name(8200, "unknown.test"), name(relay.server_port)
    with user.start(user.command(client, address, nodes), address, nodes) as process:
        assert process.stdout
        output = next((line for line in process.stdout if "unknown.test" in line), "")
        process.kill()  # a VM would try for ever
    assert ("certificate is not valid for 'unknown.test'" in output, relay.seen) == (True, []), output


@pytest.mark.parametrize("client", ["secrets-for-vm", "fedcloud"])
def test_fallback_nodes_of_another_service_are_not_tried(user, relay, broken, client):
    theirs = f"{name(8200)}={nodes_at(relay.server_port)}"
    code, output = user.run(client, broken["refused"], "", EGI_SECRETS_NODES=theirs)
    assert (code, "refused" in output, "carried out" in output, relay.seen) == (1, True, False, []), output


@pytest.mark.parametrize("client", ["secrets-for-vm", "fedcloud"])
@pytest.mark.parametrize("nodes", ["http://localhost:{}", "https://localhost:{}/v1"])
def test_bad_nodes_are_refused_before_any_request(user, relay, client, nodes):
    code, output = user.run(client, name(relay.server_port), nodes.format(relay.server_port))
    assert (code, "EGI_SECRETS_NODES is not valid" in output, relay.seen) == (1, True, []), output


@pytest.mark.parametrize("client", ["secrets-for-vm", "fedcloud"])
def test_the_error_names_each_address_if_none_is_available(user, broken, client):
    code, output = user.run(client, broken["refused"], broken["sealed"])
    assert code == 1
    assert [
        each for each in ("no node is available", broken["refused"], broken["sealed"], "503") if each not in output
    ] == []


@pytest.mark.parametrize("fault", ["lost", "redirect"])
@pytest.mark.parametrize(
    "command", ["secrets-for-vm job", "fedcloud get job", "fedcloud put job k=v"], ids=["wrap", "get", "put"]
)
def test_locker_request_is_not_retried_if_its_response_is_lost(user, relay, command, fault):
    root = user.service.client()
    auth = root.write("auth/token/create", {"policies": ["default"], "num_uses": 5})["auth"]
    user.service.client(auth["client_token"]).write("cubbyhole/job", {"password": PASSWORD})
    relay.fault_on, relay.fault = "cubbyhole", fault
    client, *arguments = command.split()
    both = name(relay.server_port), nodes_at(relay.server_port)

    code, output = user.run(client, *both, *arguments, FEDCLOUD_LOCKER_TOKEN=auth["client_token"])

    left = root.write("auth/token/lookup-accessor", {"accessor": auth["accessor"]})["data"]["num_uses"]
    assert (code, left, auth["client_token"] in output) == (1, 3, False), output
    assert "was not sent again" in output


@pytest.mark.parametrize("fault", ["lost", "redirect"])
def test_a_write_is_sent_once_even_without_fallback_nodes(user, relay, fault):
    relay.fault_on, relay.fault = "POST /v1/secrets/", fault
    code, output = user.run("fedcloud", name(relay.server_port), "", "put", "alone", "k=v", EGI_SECRETS_NODES="")
    assert (code, PING in relay.seen) == (1, False), output
    assert sum("/alone" in path for path in relay.seen) == 2  # `put` reads first


@pytest.mark.parametrize("fault", ["lost", "redirect"])
def test_write_fails_without_a_retry_if_its_response_is_lost(user, relay, fault):
    relay.fault_on, relay.fault = "POST /v1/secrets/", fault
    code, output = user.run("fedcloud", name(relay.server_port), nodes_at(relay.server_port), "put", "written", "k=v")
    assert (code, "was not sent again" in output) == (1, True), output
    assert sum("/written" in path for path in relay.seen) == 2  # `put` reads first


def test_fedcloud_writes_through_a_node(user, broken):
    assert user.run("fedcloud", broken["refused"], nodes_at(user.ports[2]), "put", "by-node", "k=v") == (0, "")
    assert user.service.client().read(f"secrets/users/{ADA}/by-node") == {"k": "v"}


@pytest.mark.parametrize("fault", ["lost", "redirect"])
def test_a_vm_does_not_send_a_token_again_that_it_has_used_up(user, relay, fault):
    relay.fault_on, relay.fault = "unwrap", fault
    code, journal = user.run("vm", name(relay.server_port), nodes_at(relay.server_port))
    assert (code, "response was lost" in journal, sum("unwrap" in path for path in relay.seen)) == (1, True, 1), journal


def test_run_with_secrets_reports_no_stolen_token_after_a_lost_response(user, relay, tmp_path):
    tokens = user_data(user.service, "--tokens", "app/db")
    (tmp_path / "tokens").write_text(tokens.replace(name(user.ports[0]), name(relay.server_port)))
    relay.fault_on, relay.fault = "unwrap", "lost"
    program = f"{sys.executable} {ROOT}/files/delivery/run-with-secrets {tmp_path}/run true < {tmp_path}/tokens"
    code, output = wait_for_exit(user.start(["/bin/sh", "-c", program], name(relay.server_port), ""))
    assert (code, "response was lost" in output, "SOMEBODY" in output) == (1, True, False), output


def test_a_vm_gets_its_secret_if_the_token_is_still_unused(user, relay):
    relay.fault_on, relay.fault = "unwrap", "unsent"
    result = user.run("vm", name(relay.server_port), nodes_at(relay.server_port))
    assert user.was_served("vm", *result), result
    assert [path.rpartition("/")[2] for path in relay.seen if path != PING][-3:] == ["unwrap", "lookup", "unwrap"]


def test_clients_wait_for_the_election_when_the_active_node_hangs(user):
    """The generic name points to a standby, which passes health checks meanwhile."""
    both = name(user.ports[1]), nodes_at(*user.ports)
    commands = {client: user.command(client, *both) for client in CLIENTS}
    active = user.service.cluster.servers[0].process
    assert user.service.is_active(user.service.client())
    active.send_signal(signal.SIGSTOP)
    try:
        started = {client: user.start(command, *both) for client, command in commands.items()}
        results = {client: wait_for_exit(process) for client, process in started.items()}
    finally:
        active.send_signal(signal.SIGCONT)
    assert [client for client in CLIENTS if not user.was_served(client, *results[client])] == [], results


def active_node(service: Configured) -> tuple[Server, Client]:
    """Wait for an election. Return the active node, and a client for it with the root token."""
    nodes = [(each, Client(each.node, str(service.cluster.ca_file), 30.0, 4)) for each in service.cluster.servers]
    for _, client in nodes:
        client.act_with(Secret(service.root))

    def leaders():  # not sys/health, because the client would take a standby's HTTP 429 for the rate limit
        return [node for node in nodes if node[1].request("GET", "sys/leader").get("is_self")]

    wait_for(lambda: len(leaders()) == 1, 120, service.cluster.journals)
    return leaders()[0]


def test_an_import_and_its_undo_lose_nothing_when_the_active_node_is_killed(user):
    service, both = user.service, (name(user.ports[0]), nodes_at(*user.ports))
    old = {f"{number:03}": {"k": f"old {number}"} for number in range(0, 300, 2)}
    new = {f"{number:03}": {"k": f"new {number}"} for number in range(300)}
    for file, secrets in (("old", old), ("new", new)):
        (user.home / file).write_text(json.dumps({"format": 1, "secrets": secrets}))

    def runs(*arguments):
        code, output = user.run("fedcloud", *both, *arguments)
        assert code == 0, output
        return output

    def stored():
        runs("get", "-r", "many", "-o", str(user.home / "export"))
        return json.loads((user.home / "export").read_text())["secrets"]

    def survives_a_crash(command, before, after):
        active, root = active_node(service)
        with user.start(user.command("fedcloud", *both, *command), *both) as process:
            wait_for(lambda: root.read(f"secrets/users/{ADA}/many/020") == after["020"], 60)
            active.restart()
            output = process.communicate(timeout=120)[0]
        service.unseal(active)
        active_node(service)
        now = stored()
        assert [path for path in new if now.get(path) not in (before.get(path), after.get(path))] == []
        if process.returncode:  # a write was under way
            certain, possible = re.search(r"changing (\d+) of 300 secrets(?:, and possibly (\d+))?", output).groups("0")
            assert 0 <= sum(now.get(path) != before.get(path) for path in new) - int(certain) <= int(possible), output
            runs(*command)
        assert stored() == after

    runs("put", "-r", "many", f"@{user.home}/old")
    auth = active_node(service)[1].write("auth/jwt/login", {"jwt": service.provider.token(ADA)})["auth"]
    login = user.home / ".config/fedcloud/logins/1.jsonl"
    login.parent.mkdir(parents=True)
    login.touch(0o600)
    cached = {"service": both[0], "vo": "", "subject": ADA, "token": auth["client_token"]}
    login.write_text(json.dumps(cached | {"until": time.time() + auth["lease_duration"]}))

    survives_a_crash(["put", "-r", "many", f"@{user.home}/new", "--force"], old, new)
    survives_a_crash(["undo", "-r", "many"], new, old)
