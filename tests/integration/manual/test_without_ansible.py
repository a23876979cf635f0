"""The commands of the page "Without Ansible" lead from a backup and two PGP keys to a user's secret."""

import json
import re
import shutil
import socket
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from socketserver import BaseRequestHandler, UnixDatagramServer

import pytest
from ansible.template import trust_as_template

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import package
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from tests.authority import Authority
from tests.integration.ceremony import OPERATORS, Ceremony
from tests.integration.keys.test_rekey import Rekey
from tests.integration.manual.terminal import environment, terminal
from tests.integration.manual.without_ansible import PAGE, SUDO, Operators, isolate, opened
from tests.integration.plugins import REPOSITORY
from tests.integration.servers import LOOPBACK, Cluster, server_binary
from tests.inventories import Inventory
from tests.pgp_homes import PgpHome
from tests.system_programs import need, need_user_namespaces
from tests.tls_services import serving

pytestmark = pytest.mark.long

SUBJECT = "ada@egi.eu"
SECRET = f"secrets/users/{SUBJECT}/app/db"
# Gives a server its own /var/log and /dev/log, so that it can use production's audit devices. Arguments: directory, binary.
WITH_OWN_LOGS = """#!/bin/sh
exec unshare --user --map-root-user --mount sh -ec '
  mount -t tmpfs tmpfs /var/log
  mount --bind /dev/null {0}/dev/null
  mount --rbind {0}/dev /dev
  exec {1} "$@"' - "$@"
"""


@dataclass
class Live:
    """The running cluster, and its backups by the password that they contain."""

    ceremony: Ceremony
    backups: dict[str, Path]


def start_with_audit_devices(directory, people, undo, product, names):
    """Return a cluster with production's audit devices, and with rate limits, which refuse requests on the Unix socket."""
    need_user_namespaces()
    role = Inventory("lab", vault_product=product).templar("vault-iisas", "vault_server")
    devices = role.template(trust_as_template("{{ vault_server_audit_devices }}"))
    (directory / "dev").mkdir()
    (directory / "dev/null").touch()
    undo.enter_context(serving(UnixDatagramServer(str(directory / "dev/log"), BaseRequestHandler)))
    (directory / "server").write_text(
        WITH_OWN_LOGS.format(directory, need("vault") if product == "vault" else server_binary())
    )
    (directory / "server").chmod(0o755)
    authority = Authority(directory)
    cluster = Cluster(directory, names, authority, patience=3)
    undo.callback(cluster.stop)
    for server in cluster.servers:
        server.binary = directory / "server"
        authority.issue(server.fqdn, "localhost")
        with (server.directory / "server.hcl").open("a") as file:
            file.write("disable_mlock = true\n" if product == "vault" else "".join(map(audit_block, devices)))
    cluster.start()
    ceremony = Ceremony(cluster, people, directory / "controller")
    ceremony.stand_up()
    root = ceremony.client(cluster.servers[0])
    for device in devices if product == "vault" else ():
        root.write(f"sys/audit/{device['name']}", device)
    assert sorted(root.read("sys/audit")) == ["file/", "syslog/"]
    root.write("sys/mounts/secrets", {"type": "kv"})
    for name, path in (("secrets", "secrets/"), ("tokens", "auth/token/")):
        root.write(f"sys/quotas/rate-limit/{name}", {"path": path, "rate": 200})
    return ceremony


def audit_block(device):
    options = "".join(f'{key} = "{value}"\n' for key, value in device["options"].items())
    return f'audit "{device["type"]}" "{device["name"]}" {{\noptions {{\n{options}}}\n}}\n'


def back_up(ceremony, password):
    """Store a password, and return a backup that has it."""
    root, directory = ceremony.client(ceremony.cluster.servers[0]), ceremony.cluster.directory
    root.write(SECRET, {"password": password})
    with (directory / "snapshot").open("wb") as file:
        root.download("sys/storage/raft/snapshot", file)
    package.pack(directory / "snapshot", ceremony.controller, {}, directory / "tar")
    keys = [Path(operator["pgp_key_file"]).read_text() for operator in ceremony.operators]
    package.encrypt(directory / "tar", directory / f"{password}.backup", keys, ceremony.people["alice"].path)
    return directory / f"{password}.backup"


@pytest.fixture(scope="module")
def live(tmp_path_factory, people):
    """Three nodes. A rekey has removed Carol, given Alice two shares, and raised the threshold to three."""
    with ExitStack() as undo:
        ceremony = start_with_audit_devices(tmp_path_factory.mktemp("live"), people, undo, "openbao", ["n1", "n2", "n3"])
        before = back_up(ceremony, "before-rekey")
        rekey = Rekey(ceremony)
        rekey.operators = [ceremony.operators[0] | {"shares": 2}, ceremony.operators[1] | {"shares": 1}]
        rekey.run("alice", "bob", threshold=3)
        assert ceremony.bundle["threshold"] == 3
        yield Live(ceremony, {"before-rekey": before, "after-rekey": back_up(ceremony, "after-rekey")})


def keyrings(people, *names):
    return {name: people[name] for name in names}


def read_secret(operators):
    output = operators.paste(PAGE.block("kv get", {"<subject>": SUBJECT}))
    return json.loads(output[output.index("{") :])["data"]


def processes_in(directory):
    """Yield the /proc directories of the processes that work below a directory, even if it was deleted."""
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if (process / "cwd").readlink().is_relative_to(directory):
                yield process


@pytest.mark.parametrize(("password", "names"), [("before-rekey", ("carol", "bob")), ("after-rekey", ("bob", "alice"))])
def test_two_operators_read_a_secret_from_a_backup_and_leave_nothing_behind(live, people, tmp_path, password, names):
    with opened(live.backups[password], keyrings(people, *names), tmp_path) as operators:
        assert read_secret(operators) == {"password": password}

    assert (list(processes_in(tmp_path)), operators.directory.exists()) == ([], False)


def test_the_shell_of_the_temporary_server_is_isolated(tmp_path):
    variables = environment(tmp_path, sudo=SUDO) | {"BAO_ADDR": "https://live.test", "VAULT_TOKEN": "of live.test"}
    with socket.create_server((LOOPBACK, 0)) as other, terminal(tmp_path, variables) as shell:
        connect = f"(: < /dev/tcp/{LOOPBACK}/{other.getsockname()[1]})"
        shell.paste(connect)

        isolate(shell)

        assert "Connection refused" in shell.paste(f"{connect} || true")
        assert [link["ifname"] for link in json.loads(shell.paste("ip -json link show up")) if link] == ["lo"]
        assert "live.test" not in shell.paste("env")
        for directory in ("/run", "/var/log"):
            assert int(shell.paste(f"stat --format=%d {directory}")) != Path(directory).stat().st_dev


def test_a_backup_of_hashicorp_vault_is_opened(people, tmp_path, tmp_path_factory):
    with ExitStack() as undo:
        backup = back_up(start_with_audit_devices(tmp_path_factory.mktemp("vault"), people, undo, "vault", ["n1"]), "one")

    with opened(backup, keyrings(people, "alice", "bob"), tmp_path, "vault") as operators:
        assert read_secret(operators) == {"password": "one"}


def test_a_backup_of_an_earlier_release_is_opened(tmp_path, request):
    samples, homes = REPOSITORY / "tests/samples/fc409a7", {name: PgpHome.create() for name in OPERATORS}
    for name, home in homes.items():
        request.addfinalizer(home.destroy)
        home.gpg("--import", str(samples / f"keys/{name}.asc"))

    with opened(next(samples.glob("backup/received/*.backup")), homes, tmp_path) as operators:
        assert read_secret(operators) == json.loads((samples / "secrets.json").read_text())[SECRET]


@contextmanager
def on_node(ceremony, server, home):
    """Yield Alice and Bob with a login shell on a node, which has neither curl nor jq nor gpg."""
    need("jq")
    shutil.copy(ceremony.bundle_file, home)
    own_socket = partial(re.sub, "/run/openbao/openbao.sock", str(server.socket))
    profile = {"VAULT_ADDR": f"https://localhost:{server.port}", "VAULT_CACERT": str(server.ca_file)}
    with terminal(home, environment(home, **dict.fromkeys(("curl", "jq", "gpg"), "exit 127")) | profile) as shell:
        yield Operators(shell, home, keyrings(ceremony.people, "alice", "bob"), own_socket)


def nodes(live, *, active):
    leader = live.ceremony.client(live.ceremony.cluster.servers[0]).request("GET", "sys/leader")["leader_address"]
    return [server for server in live.ceremony.cluster.servers if (server.url == leader) == active]


def test_a_node_is_unsealed(live, tmp_path):
    server = nodes(live, active=False)[-1]
    server.restart()

    with on_node(live.ceremony, server, tmp_path) as operators:
        operators.unseal()

    assert live.ceremony.client(server).request("GET", "sys/seal-status")["sealed"] is False


def test_a_root_token_is_generated_on_a_node_and_revoked(live, tmp_path):
    (server,) = nodes(live, active=True)

    with on_node(live.ceremony, server, tmp_path) as operators:
        client = live.ceremony.client(server, Secret(operators.generate_root()))
        assert client.read("auth/token/lookup-self")["policies"] == ["root"]
        operators.shell.paste(PAGE.block("token revoke"))

    with pytest.raises(RefusedError, match="403"):
        client.read("auth/token/lookup-self")
