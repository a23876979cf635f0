"""Programs on a node that cannot reach its own public address, with an active node and a standby."""

import shutil
import socket
import ssl
from collections.abc import Iterator
from dataclasses import dataclass, replace
from http.client import HTTPSConnection
from json import dumps
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import api_client, http_client, own_server
from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.node_api import cluster as backup
from ansible_collections.egi.secrets.plugins.module_utils.node_api import settings as backup_settings
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.loop import Run
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import ProbeStatus
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import ClusterLogin, Site
from ansible_collections.egi.secrets.plugins.module_utils.programs.teams.api import Api
from testkit.authority import Authority
from testkit.local.configured import Configured, declared
from testkit.local.servers import LOOPBACK, Cluster, Server, free_ports
from testkit.paths import ROOT
from testkit.stand_ins import failover_servers
from testkit.unit.failover.sites import RULES, name_of, settings_of
from testkit.waiting import wait_for

pytestmark = pytest.mark.long

PUBLIC = "127.0.0.2"  # the nodes' declared address. Nothing listens there
ROLES = ("backup", "checker")


def has_ipv6() -> bool:
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError:
        return False
    return True


@dataclass
class Nodes:
    configured: Configured
    directory: Path

    def __getitem__(self, name: str) -> Server:
        return self.configured.cluster[name]

    def login(self, role: str) -> dict[str, str]:
        return api_client.approle_credentials(self.directory / role / "approle")

    def ask(
        self, node: str, source: str, method: str, path: str, body: object = None, *, token: str = ""
    ) -> tuple[int, dict]:
        """Send a request from an address. Its headers claim that it is local."""
        trusted = ssl.create_default_context(cafile=self[node].ca_file)
        trusted.check_hostname = False
        connection = HTTPSConnection(LOOPBACK, self[node].port, timeout=60, source_address=(source, 0), context=trusted)
        claims = dict.fromkeys(("X-Forwarded-For", "X-Real-IP"), own_server.SOURCE)
        connection.request(method, f"/v1/{path}", dumps(body or {}), {"X-Vault-Token": token, **claims})
        with connection.getresponse() as response:
            return response.status, http_client.json_object(response.read())

    def backup(self, host: str, address: str = PUBLIC) -> backup_settings.Settings:
        members = tuple(
            backup_settings.Member(server.name, server.url, address, address, server.name, f"[::]:{server.port}")
            for server in self.configured.cluster.servers
        )
        unused = self.directory / "unused"
        return backup_settings.Settings(
            host, unused, unused, unused, 1, 1, 1, 1, 1, members, directory=self.directory / "backup"
        )

    def bind(self, role: str, *addresses: str) -> None:
        bound = {key: [f"{address}/32" for address in addresses] for key in ("token_bound_cidrs", "secret_id_bound_cidrs")}
        self.configured.client().write(f"auth/approle/role/{role}", bound)


@pytest.fixture(scope="module")
def started(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Nodes]:
    directory = tmp_path_factory.mktemp("own")
    cluster = Cluster(directory, ["active", "standby"], Authority(directory), patience=5)
    if has_ipv6():
        name = cluster["active"].fqdn
        with (cluster["active"].directory / "server.hcl").open("a") as file:
            file.write(
                f'listener "tcp" {{\n address = "[::1]:{cluster["active"].port}"\n'
                f' cluster_address = "{LOOPBACK}:{free_ports(1)[0]}"\n'
                f' tls_cert_file = "{directory / name}.crt"\n tls_key_file = "{directory / name}.key"\n}}\n'
            )
    with Configured.running(cluster, Path(shutil.copytree(ROOT / "files/policies", directory / "policies"))) as service:
        nodes, root = Nodes(service, directory), service.client()
        roles = [role for role in declared(service.provider)["roles"] if role["auth"] != "approle"]
        services = [{"name": role, "addresses": [PUBLIC]} for role in ROLES]
        service.run(declared(service.provider, roles=roles, services=services)).succeeded()
        for role in ROLES:
            place = directory / role / "approle"
            place.mkdir(parents=True)
            for name, content in (
                ("role-id", (root.read(f"auth/approle/role/{role}/role-id") or {})["role_id"]),
                ("secret-id", root.write(f"auth/approle/role/{role}/secret-id", {})["data"]["secret_id"]),
            ):
                (place / name).touch(0o600)
                (place / name).write_text(content)
            shutil.copy(cluster.ca_file, place)
            shutil.copy(cluster.ca_file, place.parent)

        service.unseal(cluster["standby"])

        def forwards() -> bool:
            return nodes.ask("standby", LOOPBACK, "GET", "sys/mounts", token=service.root)[0] == 200

        wait_for(forwards, 90, cluster.journals)
        yield nodes


@pytest.fixture
def nodes(started: Nodes) -> Iterator[Nodes]:
    root = started.configured.client()
    before = {role: root.read(f"auth/approle/role/{role}") or {} for role in ROLES}
    yield started
    for role, found in before.items():
        root.write(f"auth/approle/role/{role}", {key: found[key] for key in ("token_bound_cidrs", "secret_id_bound_cidrs")})


def own_probe(nodes: Nodes, node: str, directory: Path, address: str = PUBLIC) -> ProbeStatus:
    """Return what the checker of a node finds out about its own site."""
    server, place = nodes[node], nodes.directory / "checker/approle"
    with failover_servers.DnsServer(failover_servers.with_addresses(address)) as dns:
        run = Run(
            settings_of(
                directory,
                replace(name_of(directory, server.fqdn, port=server.port, dns_ports=(dns.port,)), candidates=("iisas",)),
                ca_file=str(server.ca_file),
                sites={"iisas": Site(address, ("[::]:1", f"[::]:{server.port}"))},
                cluster=ClusterLogin(str(place / "role-id"), str(place / "secret-id")),
                rules=replace(RULES, timeout=failover_servers.GENEROUS_TIMEOUT),
            ),
            dry_run=True,
        )
        run.run(once=True)
    assert run.cluster.login_error == ""
    return run.checker.memory.outcomes[server.fqdn]["iisas"].kind


def test_the_active_node_takes_a_snapshot(nodes: Nodes, tmp_path: Path) -> None:
    assert backup.take(nodes.backup("active"), tmp_path / "snapshot")["node"] == "active"


@pytest.mark.parametrize("node", ["active", "standby"])
def test_the_checker_finds_that_its_own_site_serves(nodes: Nodes, node: str, tmp_path: Path) -> None:
    assert own_probe(nodes, node, tmp_path) is ProbeStatus.OK


@pytest.mark.parametrize("node", ["active", "standby"])
def test_team_secrets_monitor_logs_in_at_its_local_server(nodes: Nodes, node: str) -> None:
    api = Api(nodes.directory / "checker/approle", [{"url": nodes[node].url, "listener": f"0.0.0.0:{nodes[node].port}"}])
    assert api.request("PUT", "operations/data/failover/views/one", {"data": {"names": "{}"}})["version"]


@pytest.mark.parametrize("node", ["active", "standby"])
@pytest.mark.parametrize("source", [LOOPBACK, "127.0.1.1", "127.82.0.2"], ids=["a tunnel", "/etc/hosts", "another host"])
@pytest.mark.parametrize("role", ROLES)
def test_a_remote_request_cannot_pose_as_a_local_one(nodes: Nodes, node: str, source: str, role: str) -> None:
    status, response = nodes.ask(node, source, "POST", "auth/approle/login", nodes.login(role))
    assert status == 400
    assert f'"{source}" unauthorized by CIDR restrictions' in http_client.reasons(response)


@pytest.mark.parametrize("node", ["active", "standby"])
def test_the_token_of_a_local_login_is_not_valid_from_elsewhere(nodes: Nodes, node: str) -> None:
    token = nodes.ask(node, own_server.SOURCE, "POST", "auth/approle/login", nodes.login("checker"))[1]["auth"][
        "client_token"
    ]
    found = {
        source: nodes.ask(node, source, "PUT", "auth/token/renew-self", token=token)[0]
        for source in (own_server.SOURCE, PUBLIC, LOOPBACK)
    }
    assert found == {own_server.SOURCE: 200, PUBLIC: 200, LOOPBACK: 403}


@pytest.mark.skipif(not has_ipv6(), reason="this machine has no ::1")
def test_an_aaaa_record_does_not_change_the_address_of_a_login(
    nodes: Nodes, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    nodes.bind("backup", LOOPBACK)
    resolve = socket.getaddrinfo

    def ipv6_first(name, *more, **options):
        addresses = ("::1", LOOPBACK) if name.endswith(".test") else (name,)
        return [each for address in addresses for each in resolve(address, *more, **options)]

    monkeypatch.setattr(socket, "getaddrinfo", ipv6_first)
    settings = nodes.backup("standby")
    active, standby = (replace(member, address="", peer_address="") for member in settings.members)
    with pytest.raises(BackupError, match='"::1" unauthorized'):
        backup.take(replace(settings, members=(active, standby)), tmp_path / "snapshot")

    settings = replace(settings, members=(active, replace(standby, peer_address=LOOPBACK)))
    assert backup.take(settings, tmp_path / "snapshot")["node"] == "active"
    assert backup.ssh_family(settings, "receiver.test") == "inet"
    assert backup.ssh_family(settings, "::1") == "inet6"
