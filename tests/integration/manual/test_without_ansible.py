"""The commands of the page "Without Ansible" lead from a backup and two PGP keys to a user's secret."""

import json
import re
import shutil
import socket
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import package
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from testkit.local.cluster.ceremony import OPERATORS, Ceremony
from testkit.local.cluster.rekey import Rekey
from testkit.local.recipes.shells import environment, terminal
from testkit.local.recipes.without_ansible import (
    PAGE,
    SECRET,
    SUDO,
    Operators,
    isolate,
    keyrings,
    opened,
    read_secret,
    start_with_audit_devices,
)
from testkit.local.servers import LOOPBACK
from testkit.paths import ROOT
from testkit.pgp_homes import PgpHome
from testkit.system_programs import need

pytestmark = pytest.mark.long


@dataclass
class Live:
    """The running cluster, and its backups by the password that they contain."""

    ceremony: Ceremony
    backups: dict[str, Path]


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
    samples, homes = ROOT / "tests/samples/fc409a7", {name: PgpHome.create() for name in OPERATORS}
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
