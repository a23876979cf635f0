"""The Nagios plugin files/probes/check_secrets on a real server."""

import runpy
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from testkit.authority import Authority
from testkit.local.cluster.ceremony import Ceremony
from testkit.local.configured import Configured, declared
from testkit.local.recipes.shells import environment, output_of
from testkit.local.servers import LOOPBACK, Cluster, Server
from testkit.manual import Page
from testkit.paths import ROOT
from testkit.waiting import wait_for

OK, WARNING, CRITICAL, UNKNOWN = range(4)
PAGE = Page("docs/monitoring.md").section("Nagios and ARGO")
ROLES = yaml.safe_load(PAGE.block("vault_config_roles", {"192.0.2.10": LOOPBACK}))["vault_config_roles"]


@pytest.fixture(scope="module")
def service(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Configured]:
    directory = tmp_path_factory.mktemp("probe")
    cluster = Cluster(directory, ["one"], Authority(directory))
    with Configured.running(cluster) as service:
        declaration = declared(service.provider)
        declaration["roles"] += ROLES
        service.run(declaration).succeeded()
        yield service


@pytest.fixture
def server(service: Configured) -> Server:
    return service.cluster.servers[0]


@pytest.fixture
def credentials(service: Configured, tmp_path: Path) -> list[str]:
    """The options with the credentials of the AppRole."""
    root, role = service.client(), "auth/approle/role/argo"
    (tmp_path / "role-id").write_text((root.read(f"{role}/role-id") or {})["role_id"] + "\n")
    (tmp_path / "secret-id").write_text(root.write(f"{role}/secret-id", {})["data"]["secret_id"] + "\n")
    return [f"--role-id-file={tmp_path}/role-id", f"--secret-id-file={tmp_path}/secret-id"]


def probe(server: Server, *options: str, limits: tuple[str, ...] = ("-C", "0")) -> tuple[int, str]:
    """Run the plugin. Return its exit code and output. The test certificates are valid for one day."""
    target = () if {"-u", "--url"} & set(options) else ("-H", server.fqdn, "-p", str(server.port))
    command = [sys.executable, str(ROOT / "files/probes/check_secrets"), *target]
    arguments = ["--address", LOOPBACK, "--ca-file", str(server.ca_file), "-t", "60", *limits, *options]
    result = subprocess.run([*command, *arguments], capture_output=True, text=True, check=False, timeout=120)
    assert result.stderr == ""
    return result.returncode, result.stdout


@pytest.mark.usefixtures("credentials")
def test_the_command_of_the_manual_commits_a_write(server: Server, tmp_path: Path) -> None:
    target = f"{server.fqdn} -p {server.port} --address {LOOPBACK} --ca-file {server.ca_file} -C 0"
    example = PAGE.block("SECRETS OK", {"vault.services.fedcloud.eu": target, "/etc/nagios/secrets": tmp_path})
    variables = environment(tmp_path, check_secrets=f'exec {sys.executable} {ROOT}/files/probes/check_secrets "$@"')

    output = output_of(example.partition("SECRETS OK")[0], tmp_path, variables)

    assert output.startswith("SECRETS OK - write committed in")


def test_a_healthy_server_is_ok(server: Server) -> None:
    code, output = probe(server)

    assert code == OK, output
    assert output.startswith("SECRETS OK - ")
    assert output.count("\n") == 1
    assert " | time=0." in output


@pytest.mark.parametrize(("option", "end"), [("-u", "/"), ("--url", "")])
def test_server_can_be_given_as_a_url(server: Server, option: str, end: str) -> None:
    code, output = probe(server, option, server.url + end, "-t", "10")

    assert code == OK, output


def test_a_url_without_a_port_means_443() -> None:
    assert runpy.run_path(str(ROOT / "files/probes/check_secrets"))["url"]("https://a.test/") == ("a.test", 443)


@pytest.mark.parametrize(
    "form", ["http://{}/", "{}", "https://{}/ui/", "https://a:hidden@{}/", "https://{}00000/", "https://{}/ -H a.test"]
)
def test_an_ambiguous_url_gives_status_unknown(server: Server, form: str) -> None:
    code, output = probe(server, "-u", *form.format(f"{server.fqdn}:{server.port}").split())

    assert (code, "hidden" in output) == (UNKNOWN, False)


def test_a_write_is_committed_and_leaves_no_token(service: Configured, server: Server, credentials: list[str]) -> None:
    def tokens() -> set[str]:
        return set(service.client().names("auth/token/accessors"))

    def committed() -> int:
        return int((service.client().request("GET", "sys/leader") or {})["raft_committed_index"])

    before, index = tokens(), committed()
    code, output = probe(server, *credentials)

    assert code == OK, output
    assert "write committed" in output
    assert committed() > index
    assert tokens() == before


@pytest.mark.long
def test_rate_limited_login_is_retried_and_then_reported_as_unknown(
    service: Configured, server: Server, credentials: list[str]
) -> None:
    root, quota = service.client(), "sys/quotas/rate-limit/probe"
    root.write(quota, {"path": "auth/approle/login", "rate": 1, "interval": "1h"})
    try:
        probe(server, *credentials)
        code, output = probe(server, "-v", *credentials)
    finally:
        root.request("DELETE", quota)

    assert (code, output.count("login: 429"), "rate limit" in output, "secret id" in output) == (UNKNOWN, 3, True, False)


def test_a_refused_login_is_reported(server: Server, credentials: list[str], tmp_path: Path) -> None:
    (tmp_path / "secret-id").write_text("wrong-secret")
    code, output = probe(server, "-v", *credentials)

    assert code == UNKNOWN, output
    assert "new secret id" in output
    assert "wrong-secret" not in output


def test_a_certificate_that_expires_soon_is_reported(server: Server) -> None:
    assert probe(server, "-C", "14")[0] == WARNING
    assert probe(server, "-C", "14,3")[0] == CRITICAL


def test_default_expiry_thresholds_are_a_fraction_of_the_certificate_lifetime(server: Server) -> None:
    """The certificate has a third of its three days left."""
    assert probe(server, limits=())[0] == OK


def test_a_certificate_of_another_ca_is_reported(server: Server, tmp_path: Path) -> None:
    code, output = probe(server, "--ca-file", str(Authority(tmp_path, "other").ca_file))

    assert code == CRITICAL
    assert "certificate refused" in output


def test_wrong_usage_gives_status_unknown(server: Server) -> None:
    code, output = probe(server, "--role-id-file=/missing")

    assert (code, output.startswith("SECRETS UNKNOWN - ")) == (UNKNOWN, True)


def test_a_hanging_server_is_reported(server: Server) -> None:
    assert server.process
    server.process.send_signal(signal.SIGSTOP)
    try:
        code, output = probe(server, "-t", "0.5")
    finally:
        server.process.send_signal(signal.SIGCONT)

    assert code == CRITICAL
    assert "no answer within 0.5 s" in output


@pytest.mark.slow
def test_a_standby_that_has_lost_the_quorum_is_critical_without_credentials(unsealed: Ceremony) -> None:
    standby = unsealed.cluster["n2"]
    wait_for(lambda: probe(standby)[0] == OK, 60, "the standby to reach the active node")
    unsealed.cluster["n3"].kill()
    unsealed.cluster["n1"].kill()

    code, output = probe(standby)

    assert (code, "show_status" in output) == (CRITICAL, True), output


def test_sealed_and_stopped_servers_are_reported(service: Configured, server: Server) -> None:
    """The last test, because the server is not started again."""
    service.client().write("sys/seal", {})
    code, output = probe(server)
    assert (code, "sealed" in output) == (CRITICAL, True)

    server.kill()
    code, output = probe(server)
    assert (code, "refused" in output) == (CRITICAL, True)
