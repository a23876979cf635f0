"""The failover checker with a real server behind three sites that can fail."""

import shutil
import signal
import socket
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import asdict, dataclass, field, replace
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from urllib.parse import parse_qs, urlsplit

import pytest

from ansible_collections.egi.secrets.plugins.action import wait_for_site
from ansible_collections.egi.secrets.plugins.module_utils.node import takeover_record
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import status, trials
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.bookings import shown
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.cluster import ClusterClient
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.https import tls_context
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.loop import Run
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.main import main
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import (
    Hold,
    Lease,
    Phase,
    ProbeResult,
    ProbeStatus,
    SiteStatus,
    View,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.probe import PING, probe
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import (
    ClusterLogin,
    DnsServer,
    Dyndns,
    Name,
    Rules,
    Settings,
    Site,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.state import StateFile
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import drain_server
from testkit.authority import Authority
from testkit.local.configured import Configured, declared
from testkit.local.plugins import Result, run_plugin
from testkit.local.servers import Cluster
from testkit.paths import ROOT
from testkit.stand_ins import failover_servers
from testkit.stand_ins.failover_servers import GENEROUS_TIMEOUT, TcpServer, eventually, in_time, with_addresses
from testkit.unit.failover.command_line import PROGRAM, write_settings
from testkit.unit.failover.sites import NO_SERVER, SITES

POLICIES = ROOT / "files/policies"
NAME = "one.bao.test"
HEARTBEATS = 1000
# Intervals that are short enough for fast tests, but still pass validation.
RULES = replace(
    Rules(),
    interval=0.5,
    idle_interval=1.0,
    retry=0.25,
    timeout=2.0,
    view_ttl=7.0,
    shared_interval=1.0,
    lease_time=12.0,
    dyndns_timeout=2.0,
    dns_timeout=1.0,
    settle=5.0,
    verify=3.0,
)


@dataclass
class ServerBehindSites:
    """A configured server behind three sites.

    Args:
        configured: the server.
        directory: for the checkers' files.
        port: TCP port of all sites.
        sites: site → the proxy that forwards its connections.
    """

    configured: Configured
    directory: Path
    port: int
    sites: dict[str, TcpServer] = field(default_factory=dict)

    @property
    def audit(self) -> Path:
        return self.configured.cluster.servers[0].directory / "audit.log"

    @property
    def database(self) -> Path:
        return self.configured.cluster.servers[0].directory / "raft/vault.db"

    def forward(self, _: TcpServer, connection: socket.socket) -> None:
        """Forward a connection to the server."""
        with connection, socket.create_connection(("127.0.0.1", self.configured.cluster.servers[0].port)) as there:
            back = threading.Thread(target=_pump, args=(there, connection), daemon=True)
            back.start()
            _pump(connection, there)
            back.join()

    def settings(self, observer: str = "iisas", **changes: Any) -> Settings:
        """Return the settings of a checker, and create its credentials."""
        directory = self.directory / observer
        directory.mkdir(exist_ok=True)
        state_dir = directory / "state"
        state_dir.mkdir(mode=0o700, exist_ok=True)
        if not (directory / "secret-id").exists():
            role = self.configured.client().read("auth/approle/role/checker/role-id") or {}
            credentials = self.configured.client().write("auth/approle/role/checker/secret-id", {})["data"]
            for file, content in (
                ("role-id", role["role_id"]),
                ("secret-id", credentials["secret_id"]),
                ("accessor", credentials["secret_id_accessor"]),
                ("host-secret", "host-secret-of-the-test"),
            ):
                (directory / file).touch(mode=0o600)
                (directory / file).write_text(content)
        dyndns = Dyndns(
            f"https://dyndns.test:{NO_SERVER}/nic/update", NAME, str(directory / "host-secret"), address="127.0.0.1"
        )
        name = Name(NAME, self.port, ("infn", "ifca"), (DnsServer("ns1", "127.0.0.1", 9),), dyndns)
        base = Settings(
            observer=observer,
            sites={site: Site(address) for site, address in SITES.items()},
            names=(name,),
            cluster=ClusterLogin(str(directory / "role-id"), str(directory / "secret-id")),
            ca_file=str(self.configured.cluster.ca_file),
            state_dir=state_dir,
            rules=RULES,
        )
        return replace(base, **changes)

    def checker(self, observer: str = "iisas", clock: Callable[[], float] = time.monotonic) -> ClusterClient:
        """Return a cluster client that is logged in."""
        settings = self.settings(observer, rules=replace(RULES, timeout=GENEROUS_TIMEOUT))
        client = ClusterClient(settings, tls_context(settings.ca_file), "this boot", clock)
        client.log_in(list(SITES))
        assert client.login_error == ""
        return client

    def look(self, checker: ClusterClient, site: str = "infn", timeout: float = GENEROUS_TIMEOUT) -> ProbeResult:
        """Probe a site as a checker."""
        settings = self.settings()
        write = checker.heartbeat(View({NAME: dict.fromkeys(SITES, SiteStatus.UP)}))
        found = probe(settings.sites[site], settings.names, write, tls_context(settings.ca_file), timeout)
        return found.outcomes[NAME]

    def logins(self) -> int:
        return sum('"auth/approle/login"' in line and '"type":"response"' in line for line in self.audit.open())


def _pump(source: socket.socket, sink: socket.socket) -> None:
    with suppress(OSError):
        while block := source.recv(65536):
            sink.sendall(block)
    for sock in (source, sink):
        with suppress(OSError):
            sock.shutdown(socket.SHUT_RDWR)


@pytest.fixture(scope="module")
def service(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ServerBehindSites]:
    directory = tmp_path_factory.mktemp("failover")
    cluster = Cluster(directory, ["one"], Authority(directory))
    server = cluster.servers[0]
    with (server.directory / "server.hcl").open("a") as file:
        file.write(f'\naudit "file" "file" {{\n  options {{\n    file_path = "{server.directory / "audit.log"}"\n  }}\n}}\n')
    with Configured.running(cluster, Path(shutil.copytree(POLICIES, directory / "policies"))) as configured:
        declaration = declared(configured.provider)
        declaration["services"] = [{"name": "checker", "addresses": ["127.0.0.1"]}]
        configured.run(declaration).succeeded()
        service = ServerBehindSites(configured, directory, failover_servers.free_port(list(SITES.values())))
        with ExitStack() as stack:
            for site, address in SITES.items():
                service.sites[site] = stack.enter_context(TcpServer(service.forward, address, service.port))
            yield service


@pytest.fixture(autouse=True)
def repaired(service: ServerBehindSites) -> Iterator[None]:
    yield
    for server in service.sites.values():
        server.behave = service.forward
    for site in SITES:
        service.configured.client().delete(f"operations/metadata/holds/{site}")
    service.configured.client().delete("operations/metadata/bookings/all")


def hold(service: ServerBehindSites, site: str, **arguments: Any) -> None:
    try_hold(service, site, **arguments).succeeded()


def try_hold(service: ServerBehindSites, site: str, **arguments: Any) -> Result:
    return run_plugin(
        "site_hold",
        nodes=service.configured.cluster.arguments,
        ca_file=str(service.configured.cluster.ca_file),
        jwt=service.configured.operator_token,
        login_role="operator",
        site=site,
        by="alice",
        **arguments,
    )


# --- login


def test_a_checker_logs_in_once_and_renews_its_token(service: ServerBehindSites) -> None:
    before, now = service.logins(), [1000.0]
    checker = service.checker(clock=lambda: now[0])
    for _ in range(3):
        now[0] += 660.0  # more than half of the token's lifetime of 20 minutes
        checker.log_in(list(SITES))
        assert (checker.login_error, service.look(checker).kind) == ("", ProbeStatus.OK)

    assert service.logins() - before == 1
    token = checker.heartbeat(View()).headers["X-Vault-Token"]
    data = service.configured.client(token).request("GET", "sys/health")
    assert data is not None
    own = service.configured.client().write("auth/token/lookup", {"token": token})["data"]
    assert (own["policies"], own["renewable"], own["num_uses"]) == (["service-checker"], True, 0)


@pytest.mark.long
def test_a_revoked_token_is_replaced(service: ServerBehindSites) -> None:
    checker = service.checker()
    token = checker.heartbeat(View()).headers["X-Vault-Token"]
    service.configured.client().write("auth/token/revoke", {"token": token})

    found = service.look(checker)
    assert (found.kind, found.serves) == (ProbeStatus.FORBIDDEN, True)

    now = time.monotonic()
    later = ClusterClient(service.settings(), tls_context(service.settings().ca_file), "this boot", lambda: now + 20)
    later.log_in(list(SITES), refused=True)
    assert (later.login_error, service.look(later).kind) == ("", ProbeStatus.OK)


@pytest.mark.long
def test_a_destroyed_secret_id_gives_a_message(service: ServerBehindSites) -> None:
    settings = service.settings("ifca")
    accessor = (service.directory / "ifca/accessor").read_text()
    service.configured.client().write(
        "auth/approle/role/checker/secret-id-accessor/destroy", {"secret_id_accessor": accessor}
    )
    checker = ClusterClient(settings, tls_context(settings.ca_file), "this boot")
    checker.log_in(list(SITES))
    try:
        assert "HTTP 400" in checker.login_error and "egi.secrets.deploy.failover" in checker.login_error
        assert service.look(checker).kind is ProbeStatus.FORBIDDEN
    finally:
        (service.directory / "ifca/secret-id").unlink()


# --- probes


@pytest.mark.long
def test_suspended_server_is_a_site_fault_until_it_resumes(service: ServerBehindSites) -> None:
    checker = service.checker()
    process = service.configured.cluster.servers[0].process
    assert process is not None
    process.send_signal(signal.SIGSTOP)
    try:
        with in_time():
            assert service.look(checker, timeout=RULES.timeout).kind is ProbeStatus.SITE_FAULT
    finally:
        process.send_signal(signal.SIGCONT)
    eventually(lambda: service.look(checker).kind is ProbeStatus.OK)


@pytest.mark.long
def test_an_uninitialised_server_is_a_site_fault(
    service: ServerBehindSites, tmp_path: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    authority = Authority(tmp_path)
    cluster = Cluster(tmp_path, ["one"], authority)
    cluster.start()
    try:
        settings = service.settings()
        name = replace(settings.names[0], port=cluster.servers[0].port)
        write = service.checker().heartbeat(View())
        found = probe(Site("127.0.0.1"), [name], write, tls_context(str(authority.ca_file)), RULES.timeout).outcomes[NAME]
    finally:
        cluster.stop()
    assert (found.kind, found.role, found.why) == (ProbeStatus.SITE_FAULT, "uninitialised", "uninitialised")


def test_a_probe_write_returns_the_servers_time(service: ServerBehindSites) -> None:
    checker, began = service.checker(), time.time()
    stamp = checker.publish(View(), ["infn"])
    assert stamp is not None and began - 1 < stamp < time.time() + 1


# --- leases and holds


def test_only_one_of_two_checkers_gets_the_lease(service: ServerBehindSites) -> None:
    checkers = {observer: service.checker(observer) for observer in ("iisas", "infn")}
    version, winners = 0, []
    with ThreadPoolExecutor(2) as pool:
        for _ in range(25):
            wanted = {
                observer: pool.submit(
                    checker.write_lease, "race.test", _lease(observer), version, "infn" if observer == "iisas" else "ifca"
                )
                for observer, checker in checkers.items()
            }
            got = {observer: attempt.result() for observer, attempt in wanted.items() if attempt.result()}
            assert len(got) == 1, got
            ((winner, version),) = got.items()
            winners.append(winner)
            shared = checkers["iisas"].read_shared(["race.test"], ["ifca"])
            assert shared is not None and shared.leases["race.test"] == (_lease(winner), version)
    assert version == 25


def _lease(holder: str) -> Lease:
    return Lease(holder, Phase.MOVING, "infn", "ifca", "infn is down", 0.0, 1795457000.0)


def test_checkers_read_the_operators_holds(service: ServerBehindSites) -> None:
    checker = service.checker()
    hold(service, "ifca", state="held", duration="2h", why="a new disk")
    shared = checker.read_shared([NAME], list(SITES))
    assert shared is not None
    found = shared.holds["ifca"]
    assert (found.by, found.why) == ("alice", "a new disk")
    assert abs(found.until - time.time() - 7200) < 60

    hold(service, "ifca", state="released")
    shared = checker.read_shared([NAME], list(SITES))
    assert shared is not None and shared.holds == {}


@pytest.mark.long
def test_a_folder_among_the_holds_is_ignored(service: ServerBehindSites) -> None:
    client = service.configured.client()
    client.write("operations/data/holds/strange/folder", {"data": {"x": 1}})
    client.write("operations/data/holds/infn", {"data": {"until": "whenever"}})
    try:
        shared = service.checker().read_shared([NAME], list(SITES))
        assert shared is not None and shared.holds == {"infn": Hold()}
    finally:
        client.delete("operations/metadata/holds/strange/folder")
        client.delete("operations/metadata/holds/infn")


@pytest.mark.long
def test_reports_of_others_are_read_with_their_versions(service: ServerBehindSites) -> None:
    checker, other = service.checker("iisas"), service.checker("infn")
    view = View({NAME: {"infn": SiteStatus.UP, "ifca": SiteStatus.DOWN}})
    versions = []
    for _ in range(3):
        other.publish(view, list(SITES))
        shared = checker.read_shared([NAME], list(SITES))
        assert shared is not None and shared.views["infn"][0] == view
        versions.append(shared.views["infn"][1])
    assert versions == [versions[0], versions[0] + 1, versions[0] + 2]


# --- load


@pytest.mark.long
def test_repeated_writes_leave_no_growing_data(service: ServerBehindSites, capsys: pytest.CaptureFixture[str]) -> None:
    client, checker = service.configured.client(), service.checker()

    def leases() -> int:
        """Return the number of tokens on the server. Each has a lease."""
        return len(client.names("auth/token/accessors"))

    for _ in range(20):  # fills the ten versions that KV keeps
        service.look(checker)
    audit, database, count = service.audit.stat().st_size, service.database.stat().st_size, leases()
    with ThreadPoolExecutor(4) as pool:
        outcomes = list(pool.map(lambda _: service.look(checker).kind, range(HEARTBEATS)))
    grown = service.database.stat().st_size - database
    per = (service.audit.stat().st_size - audit) / HEARTBEATS
    kept = client.read("operations/metadata/failover/views/iisas") or {}

    with capsys.disabled():
        print(f"\n{HEARTBEATS} heartbeats: {per:.0f} B of audit each, vault.db {grown / 1024:+.0f} KiB, {leases()} tokens")
    assert set(outcomes) == {ProbeStatus.OK}
    assert leases() == count
    assert len(kept["versions"]) == 10
    assert per < 4000
    assert grown < 4 * 1024 * 1024  # Raft truncates its log


# --- three checkers together


@dataclass
class Zone:
    """Two DNS servers, and a DynDNS server that updates them.

    Args:
        at: addresses of the name.
        updates: address and time of each update.
        refuses: whether the host secret is wrong.
    """

    at: str = SITES["infn"]
    updates: list[tuple[str, float]] = field(default_factory=list)
    refuses: bool = False

    def answer(self, question: Any) -> Any:
        return with_addresses(self.at)(question)

    def update(self, request: failover_servers.Request) -> bytes:
        address = parse_qs(urlsplit(request.path).query)["myip"][0]
        self.updates.append((address, time.monotonic()))
        if self.refuses:
            return failover_servers.http(401, "badauth")
        self.at = address
        return failover_servers.http(200, f"good {address}")


@pytest.fixture
def zone(service: ServerBehindSites, tmp_path: Path) -> Iterator[tuple[Zone, Callable[[str], Settings]]]:
    dns_zone = Zone()
    last_move(service, days_ago=1)  # so no test update is due
    for file in service.directory.glob("*/state/memory.json"):  # remove the DynDNS state left by an earlier test
        file.unlink()
    authority = failover_servers.Authority(tmp_path)
    context: ssl.SSLContext = authority.context("dyndns.test")
    with (
        failover_servers.DnsServer(dns_zone.answer) as first,
        failover_servers.DnsServer(dns_zone.answer) as second,
        TcpServer(failover_servers.responding(context, dns_zone.update)) as dyndns,
    ):

        def settings(observer: str) -> Settings:
            base = service.settings(observer)
            name = replace(
                base.names[0],
                servers=tuple(DnsServer(f"ns{at}", "127.0.0.1", each.port) for at, each in enumerate((first, second), 1)),
                primary="ns1",
                dyndns=replace(
                    base.names[0].dyndns, url=f"https://dyndns.test:{dyndns.port}/nic/update", ca_file=authority.ca_file
                ),
            )
            return replace(base, names=(name,))

        yield dns_zone, settings


def last_move(service: ServerBehindSites, days_ago: int) -> None:
    lease = Lease("ifca", Phase.DONE, "ifca", "infn", "ifca is down", at=time.time() - days_ago * 86400)
    service.configured.client().write(f"operations/data/failover/lease/{NAME}", {"data": asdict(lease)})


@contextmanager
def checkers(settings: Callable[[str], Settings]) -> Iterator[dict[str, Run]]:
    """Run a checker for each site, in threads of this process."""
    runs = {site: Run(settings(site)) for site in SITES}
    threads = [threading.Thread(target=run.run, name=site) for site, run in runs.items()]
    for thread in threads:
        thread.start()
    try:
        eventually(lambda: all(_settled(run) for run in runs.values()))
        yield runs
    finally:
        for run in runs.values():
            run.stop()
        for thread in threads:
            thread.join(GENEROUS_TIMEOUT)


def _settled(run: Run) -> bool:
    memory = run.checker.memory
    scores = memory.scores.get(NAME, {})
    return len(scores) == len(SITES) and all(each.serving for each in scores.values()) and len(memory.views) == 2


@pytest.mark.long
def test_three_checkers_move_a_name_once_and_only_if_necessary(
    service: ServerBehindSites, zone: tuple[Zone, Callable[[str], Settings]], capsys: pytest.CaptureFixture[str]
) -> None:
    dns_zone, settings = zone
    with checkers(settings) as runs:
        # Without a fault, nothing is sent.
        assert dns_zone.updates == []

        # The site with the name hangs.
        began = time.monotonic()
        service.sites["infn"].behave = failover_servers.silent
        eventually(lambda: dns_zone.at == SITES["ifca"])
        took = dns_zone.updates[0][1] - began
        eventually(lambda: any(run.checker.memory.names[NAME].last for run in runs.values()))

        # When it is back, the name stays at the new site.
        service.sites["infn"].behave = service.forward
        eventually(lambda: all(_settled(run) for run in runs.values()))
        assert [address for address, _ in dns_zone.updates] == [SITES["ifca"]]

        # An operator holds the new site.
        hold(service, "ifca", state="held", duration="1h", why="a new disk")
        for run in runs.values():
            run.trigger_check()
        eventually(lambda: dns_zone.at == SITES["infn"])

        # Without a target, the name stays and an alarm is raised.
        service.sites["infn"].behave = failover_servers.resetting
        eventually(lambda: all("nowhere" in " ".join(run.checker.memory.alarms) for run in runs.values()))
        service.sites["infn"].behave = service.forward
        eventually(lambda: all(_settled(run) for run in runs.values()))
        assert [address for address, _ in dns_zone.updates] == [SITES["ifca"], SITES["infn"]]
        for run in runs.values():
            run.trigger_check()
        eventually(lambda: len({run.checker.memory.leases[NAME].value for run in runs.values()}) == 1)
    with capsys.disabled():
        print(f"\na site that hangs: the update was sent after {took:.1f} s")


@pytest.mark.long
def test_three_checkers_send_one_test_update(
    service: ServerBehindSites, zone: tuple[Zone, Callable[[str], Settings]]
) -> None:
    dns_zone, settings = zone
    last_move(service, days_ago=29)
    began = time.time()
    with checkers(settings) as runs:
        eventually(lambda: all(trials.of(run.checker.memory.lease(NAME)).accepted > began - 60 for run in runs.values()))
    assert [address for address, _ in dns_zone.updates] == [SITES["infn"]]
    found = status.report(settings("infn"))["names"][NAME]
    assert (found["last_change"]["why"], found["last_accepted"] > began - 60) == ("ifca is down", True)


@pytest.mark.long
def test_an_operator_tries_a_wrong_host_secret_and_then_the_right_one(
    zone: tuple[Zone, Callable[[str], Settings]], tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    dns_zone, settings = zone
    given = settings("iisas")
    arguments = ["--settings", str(write_settings(tmp_path, given))]

    def problems() -> list[str]:
        return [
            alarm["text"] for alarm in status.report(given)["alarms"] if alarm["key"].startswith("dyndns") and alarm["told"]
        ]

    command = [sys.executable, "-m", "module_utils.programs.endpoint_failover.main", *arguments, "check"]
    with subprocess.Popen(command, cwd=PROGRAM, stdout=subprocess.DEVNULL) as checker:
        try:
            eventually(lambda: status.report(given)["running"] and status.report(given)["names"][NAME]["last_accepted"])
            assert (main([*arguments, "try-dyndns"]), dns_zone.updates) == (0, [])

            dns_zone.refuses = True
            assert main([*arguments, "try-dyndns", "--update"]) == 1
            assert "the host name or the host secret is wrong" in capsys.readouterr().err
            eventually(lambda: len(problems()) == 1)

            dns_zone.refuses = False
            assert main([*arguments, "try-dyndns"]) == 0
            assert f"has accepted an update of {NAME}" in capsys.readouterr().out
            eventually(lambda: not problems())
        finally:
            checker.terminate()
    assert [address for address, _ in dns_zone.updates] == [SITES["infn"]] * 2


@pytest.mark.long
@pytest.mark.long
@pytest.mark.parametrize("request_", [["try-dyndns"], ["move", "--to", "ifca", "--timeout", "15"]])
def test_after_a_dyndns_refusal_each_operator_command_sends_one_update(
    zone: tuple[Zone, Callable[[str], Settings]], tmp_path: Path, request_: list[str]
) -> None:
    dns_zone, settings = zone
    dns_zone.at, dns_zone.refuses, given = "192.0.2.99", True, settings("iisas")
    arguments = ["--settings", str(write_settings(tmp_path, given))]
    command = [sys.executable, "-m", "module_utils.programs.endpoint_failover.main", *arguments, "check"]
    with subprocess.Popen(command, cwd=PROGRAM, stdout=subprocess.DEVNULL) as checker:
        try:
            eventually(lambda: any(each.blocked for each in StateFile(given.state_dir).load()[0].names.values()))
            assert (main([*arguments, *request_]), len(dns_zone.updates)) == (1, 2)

            dns_zone.refuses = False
            assert (main([*arguments, *request_]), len(dns_zone.updates)) == (0, 3)
        finally:
            checker.terminate()
    assert dns_zone.at == SITES["ifca" if "move" in request_ else "infn"]


@pytest.mark.long
def test_the_age_of_a_hold_is_read_from_the_cluster(service: ServerBehindSites) -> None:
    hold(service, "ifca", state="held", why="a new disk")
    assert service.checker().read_shared([NAME], ["infn"]).held_since == {
        "ifca": pytest.approx(time.time(), abs=GENEROUS_TIMEOUT)
    }


@pytest.mark.long
def test_an_operator_moves_a_name_from_the_command_line(
    service: ServerBehindSites,
    zone: tuple[Zone, Callable[[str], Settings]],
    tmp_path: Path,
    capsys: pytest.CaptureFixture[str],
) -> None:
    dns_zone, settings = zone
    given = settings("iisas")
    file = write_settings(tmp_path, given)
    with checkers(settings):
        # Signals do not reach the threads, but each check reads the requests.
        assert main(["--settings", str(file), "move", "--to", "ifca", "--timeout", "60"]) == 0
        output = capsys.readouterr().out
        assert dns_zone.at == SITES["ifca"]
        assert f"{NAME}: all DNS servers have ifca after" in output
        assert main(["--settings", str(file), "move", "--to", "ifca", "--timeout", "60"]) == 0  # the command can be repeated
    assert [address for address, _ in dns_zone.updates] == [SITES["ifca"]]
    assert StateFile(given.state_dir).load()[0].names[NAME].target == ""


@pytest.mark.long
def test_a_ping_is_not_in_the_audit_log(service: ServerBehindSites) -> None:
    settings, size = service.settings(), service.audit.stat().st_size

    found = probe(settings.sites["infn"], settings.names, PING, tls_context(settings.ca_file), GENEROUS_TIMEOUT)

    assert found.outcomes[NAME].kind is ProbeStatus.OK
    assert service.audit.stat().st_size == size


def wait_for_infn(
    service: ServerBehindSites, action: str, *dns_ports: int, patience: float = 0, **options: object
) -> Result:
    """Run an action that waits for the site infn."""
    cluster = service.configured.cluster
    nodes = {"infn": cluster.arguments[0], "ifca": {"name": "down", "url": "https://localhost:9"}}
    return run_plugin(
        action,
        nodes=[node | {"site_name": site, "endpoint_address": SITES[site]} for site, node in nodes.items()],
        ca_file=str(cluster.ca_file),
        jwt=service.configured.operator_token,
        generic_names=[{"name": NAME, "candidates": ["infn", "ifca"]}],
        dns_servers=[{"name": f"ns{at}", "address": "127.0.0.1", "port": port} for at, port in enumerate(dns_ports)],
        patience=patience,
        **{"site": "infn", **options},
    )


@pytest.mark.long
def test_a_drain_asks_each_dns_server_and_waits_for_the_ttl(
    service: ServerBehindSites, monkeypatch: pytest.MonkeyPatch
) -> None:
    lease = Lease("ifca", Phase.FAILED, "infn", "ifca", "held")
    service.configured.client().write(f"operations/data/failover/lease/{NAME}", {"data": asdict(lease)})
    waits: list[float] = []
    monkeypatch.setattr(wait_for_site, "time", SimpleNamespace(sleep=waits.append))
    with (
        failover_servers.DnsServer(with_addresses(SITES["infn"])) as old,
        failover_servers.DnsServer(with_addresses(SITES["ifca"])) as new,
    ):
        assert f"{NAME} still points to infn" in wait_for_infn(service, "wait_for_site", new.port, old.port).refused()
        assert "ns1 does not respond" in wait_for_infn(service, "wait_for_site", new.port, 9).succeeded().warnings
    assert waits == [61]


@pytest.mark.long
def test_a_drain_waits_for_a_dns_server_that_is_slow(service: ServerBehindSites) -> None:
    moved = with_addresses(SITES["ifca"], ttl=0)
    with failover_servers.DnsServer(moved) as fast, failover_servers.DnsServer(moved) as slow:
        slow.answer = lambda question: moved(question) if len(fast.questions) > 1 else None
        assert wait_for_infn(service, "wait_for_site", fast.port, slow.port, patience=90).succeeded()["warnings"] == []


@pytest.mark.long
def test_a_drain_ignores_old_reports(service: ServerBehindSites, monkeypatch: pytest.MonkeyPatch) -> None:
    service.look(service.checker("infn"))
    assert "No checker reports" not in wait_for_infn(service, "check_drain").refused()

    monkeypatch.setattr(drain_server, "FRESH", 0)
    eventually(lambda: "No checker reports" in wait_for_infn(service, "check_drain").refused())
    assert "The site was not drained" in wait_for_infn(service, "check_drain").refused()


@pytest.mark.long
def test_a_site_that_the_service_needs_is_not_held(service: ServerBehindSites) -> None:
    assert "The site was not drained" in wait_for_infn(service, "site_hold", verify=True).refused()
    assert wait_for_infn(service, "site_hold", state="read").succeeded()["holds"] == {}


@pytest.mark.long
def test_a_site_stays_held_until_another_site_reports_that_it_serves(
    service: ServerBehindSites, monkeypatch: pytest.MonkeyPatch
) -> None:
    hold = partial(wait_for_infn, service, "site_hold")
    hold(by="bob").succeeded()
    monkeypatch.setattr(drain_server, "FRESH", 0)  # other tests have left reports
    eventually(lambda: "No checker reports" in wait_for_infn(service, "check_drain").refused())

    assert "The site stays held" in hold(state="released", verify=True).refused()
    assert "infn is held by bob" in hold(state="read", by="alice", exclusive=True).refused()
    assert list(hold(state="read", by="bob", exclusive=True).succeeded()["holds"]) == ["infn"]

    monkeypatch.undo()
    service.look(service.checker("ifca"))
    assert hold(state="released", verify=True).succeeded()["holds"] == {}


@pytest.mark.long
def test_an_unknown_site_is_released_only_if_it_is_held(service: ServerBehindSites) -> None:
    hold = partial(wait_for_infn, service, "site_hold", site="removed")
    hold().succeeded()

    assert hold(state="released", verify=True).succeeded()["changed"]
    assert "Set it to one of the sites" in hold(state="released", verify=True).refused()


# --- booked downtimes


def book(service, site="infn", ahead=200, **arguments):
    cluster = service.configured.cluster
    nodes = {"infn": cluster.arguments[0], "ifca": {"name": "down", "url": "https://localhost:9"}}
    return run_plugin(
        "site_booking",
        nodes=[node | {"site_name": at, "endpoint_address": SITES[at]} for at, node in nodes.items()],
        ca_file=str(cluster.ca_file),
        jwt=service.configured.operator_token,
        site=site,
        **{"start": shown(time.time() + ahead), "duration": "1h", "patience": 0, **arguments},
    )


def report(service, *, reads_bookings=True):
    for site in ("infn", "ifca"):
        checker = service.checker(site)
        checker.reads_bookings = reads_bookings
        service.look(checker)


@pytest.mark.long
def test_booking_requires_checker_support_and_lists_the_operators_who_can_unseal(service):
    report(service, reads_bookings=False)
    assert "cannot read bookings: infn, ifca" in book(service).refused()
    report(service)
    start = shown(time.time() + 200)
    assert book(service, start=start, check_mode=True).succeeded()["changed"]
    assert service.checker().read_shared([], ["infn"]).bookings == ()

    booked = book(service, start=start, operators=[{"name": "alice"}, {"name": "bob"}]).succeeded()

    assert booked["messages"][-1].endswith("who will do that: alice, bob.")
    assert [asdict(booking) for booking in service.checker().read_shared([], ["infn"]).bookings] == booked["bookings"]
    assert not book(service, start=start).succeeded()["changed"]
    assert not book(service, state="ended").succeeded()["changed"]
    assert book(service, state="cancelled", start="").succeeded()["bookings"] == []


@pytest.mark.long
def test_a_checker_does_not_step_down_while_a_standby_cannot_take_over(service):
    root, record = service.configured.client(), takeover_record.Record({"two": takeover_record.Position(1, 2)})
    root.write(takeover_record.PATH, record.request_body())
    try:
        assert service.checker().step_down() is False
    finally:
        root.delete("operations/metadata/takeover/standbys")


@pytest.mark.long
def test_removing_a_site_removes_its_bookings(service):
    report(service)
    for site, ahead in (("infn", 3600), ("ifca", 20_000), ("infn", 40_000)):
        book(service, site, ahead=ahead).succeeded()
    assert not book(service, "", state="pruned", sites=["infn", "ifca"]).succeeded()["changed"]

    pruned = book(service, "", state="pruned", sites=["ifca"]).succeeded()

    assert [booking["site"] for booking in pruned["bookings"]] == ["ifca"]
    assert ["no longer in the inventory: infn" in message for message in pruned["messages"]] == [True] * 2
    book(service, "ifca", ahead=3600).succeeded()
    book(service, "", state="pruned", sites=["infn"]).succeeded()


@pytest.mark.long
def test_holds_and_bookings_of_two_sites_cannot_overlap(service):
    report(service)
    book(service, ahead=3600).succeeded()
    assert "Two sites must not" in book(service, "ifca", ahead=7300).refused()
    assert "infn has a downtime" in try_hold(service, "ifca").refused()
    assert "infn has a downtime" in try_hold(service, "", state="read", duration="2h").refused()
    hold(service, "ifca", duration="30m")
    report(service)
    assert "ifca is held by alice" in book(service, duration="5m").refused()


@pytest.mark.long
def test_with_a_policy_that_lacks_the_bookings_a_checker_still_reads_holds(service):
    root, path = service.configured.client(), "sys/policies/acl/service-checker"
    text = root.read(path)["policy"]
    hold(service, "ifca")
    root.write(path, {"policy": text.replace("bookings", "none")})
    try:
        shared = service.checker().read_shared([], ["infn"])
    finally:
        root.write(path, {"policy": text})
    assert (list(shared.holds), shared.bookings) == (["ifca"], None)
