"""The users' curl commands work, and fail without a second request if a standby redirects them."""

import json
import re

import pytest

from demo.tour import HOW_TO_USE
from testkit.authority import Authority
from testkit.local.configured import Configured
from testkit.local.recipes.shells import PRODUCTION, environment, run
from testkit.local.servers import LOOPBACK, Cluster
from testkit.manual import Page, filled_in
from testkit.system_programs import need
from testkit.waiting import wait_for

CLIENT, ORCHESTRATORS = Page("docs/client.md"), Page("docs/vm-secrets.md").section("Orchestrators")
REDIRECTED, WRONG_CERTIFICATE = 47, 60  # curl's exit codes
# With this header, a standby responds as it does during an election: HTTP 307.
ELECTION = """echo 'header = "X-Vault-No-Request-Forwarding: true"' >> .curlrc\n"""


@pytest.fixture(scope="module")
def service(tmp_path_factory):
    need("curl")
    need("jq")
    directory = tmp_path_factory.mktemp("curl")
    cluster = Cluster(directory, ["active", "standby"], Authority(directory), patience=5)
    with Configured.running(cluster) as service:
        service.run().succeeded()
        service.unseal(cluster["standby"])
        yield service


@pytest.fixture
def at_standby(service, tmp_path, each_shell):
    """Run commands against the standby. curl can reach the active node too, so it could follow a redirect."""
    names = "".join(f"resolve = {each.fqdn}:{each.port}:{LOOPBACK}\n" for each in service.cluster.servers)
    (tmp_path / "db.json").write_text('{"password": "stored"}')
    variables = environment(tmp_path, **{"oidc-token": f"echo {service.provider.token('ada@egi.eu')}"}) | each_shell

    def run_there(commands, typed="", **more):
        (tmp_path / ".curlrc").write_text(f"{names}cacert = {service.cluster.ca_file}\n")
        return run(filled_in(commands, {PRODUCTION: service.cluster["standby"].url}), tmp_path, variables | more, typed)

    wait_for(lambda: "permission denied" in run_there(f"curl {PRODUCTION}/v1/sys/mounts").stdout, 60)
    return run_there


def test_a_user_logs_in_writes_and_reads(service, at_standby):
    result = at_standby(CLIENT.block("api()", {"<subject>": "ada@egi.eu"}))

    assert (result.returncode, json.loads(result.stdout)["data"]) == (0, {"password": "stored"})
    assert service.client().read("secrets/users/ada@egi.eu/app/db") == {"password": "stored"}


def test_a_redirected_login_write_or_read_fails(service, at_standby):
    block = CLIENT.block("api()", {"<subject>": "ada@egi.eu", "app/db": "lost"})
    login, write, read = (f"{step}\n" for step in re.split(r" &&\n(?=  api -)", block))

    scripts = (ELECTION + login, login + ELECTION + write, login + ELECTION + read)
    codes = [at_standby(script).returncode for script in scripts]

    assert codes == [REDIRECTED] * 3
    assert service.client().read("secrets/users/ada@egi.eu/lost") is None


def test_a_failed_write_is_not_hidden_by_the_read(service, at_standby, tmp_path):
    service.client().write("secrets/users/ada@egi.eu/old", {"password": "old"})
    (tmp_path / "db.json").write_text("not JSON")

    result = at_standby(CLIENT.block("api()", {"<subject>": "ada@egi.eu", "app/db": "old"}))

    assert (result.returncode != 0, result.stdout) == (True, "")


def test_a_redirect_does_not_use_up_a_locker(service, at_standby):
    locker = service.client().write("auth/token/create", {"policies": ["default"], "num_uses": 2})["auth"]["client_token"]
    service.client(locker).write("cubbyhole/job", {"password": "once"})
    read = CLIENT.block("/cubbyhole/job")

    assert at_standby(ELECTION + read, FEDCLOUD_LOCKER_TOKEN=locker).returncode == REDIRECTED
    assert json.loads(at_standby(read, FEDCLOUD_LOCKER_TOKEN=locker).stdout)["data"] == {"password": "once"}
    assert at_standby(read, FEDCLOUD_LOCKER_TOKEN=locker).returncode != 0


def test_an_orchestrator_gets_its_credentials_once_and_notices_each_failure(service, at_standby, tmp_path):
    role, file = "auth/approle/role/backup", tmp_path / "secrets-login"
    wrap = f"curl -X POST -H 'X-Vault-Wrap-TTL: 1h' -H 'X-Vault-Token: {service.root}' {PRODUCTION}/v1/{role}/secret-id"
    token = json.loads(at_standby(wrap).stdout)["wrap_info"]["token"]
    values = {"<role id>": service.client().read(f"{role}/role-id")["role_id"], "/etc/secrets-login": file}
    steps = ORCHESTRATORS.block("wrapping/unwrap", values)

    assert at_standby(ELECTION + steps, f"{token}\n").returncode == REDIRECTED
    assert at_standby(steps, f"{token}\n").returncode == 0
    login = file.read_text()
    credentials = {name.lower(): value for name, value in re.findall(r"VAULT_(\w+)=(.*)", login)}
    assert service.client("none").write("auth/approle/login", credentials)["auth"]["client_token"]
    assert file.stat().st_mode & 0o777 == 0o600

    other = json.loads(at_standby(wrap.replace(f"{role}/secret-id", "sys/tools/random")).stdout)["wrap_info"]["token"]
    for wrong, error in ((token, "400"), (other, "no secret ID")):
        again = at_standby(steps, f"{wrong}\n")
        assert again.returncode != 0
        assert error in again.stderr
        assert {each: each.read_text() for each in tmp_path.glob("secrets-login*")} == {file: login}


def test_the_redirected_login_of_the_demo_fails(at_standby):
    (login,) = re.findall("curl .*", HOW_TO_USE.format(address=""))

    assert at_standby(f"{ELECTION}VAULT_ADDR={PRODUCTION}\n{login}").returncode == REDIRECTED


def test_the_check_of_an_extra_name_fails_unless_the_certificate_has_the_name(service, tmp_path):
    node = service.cluster["active"]

    def check(name):
        (tmp_path / ".curlrc").write_text(f"resolve = {name}:{node.port}:{LOOPBACK}\n")
        values = {"tls/ca.crt": node.ca_file, "vault-old-1.example.org:8200": f"{name}:{node.port}"}
        return run(Page("docs/dns.md").block("curl --cacert", values), tmp_path, environment(tmp_path))

    assert json.loads(check(node.fqdn).stdout)["sealed"] is False
    assert check("other.bao.test").returncode == WRONG_CERTIFICATE
