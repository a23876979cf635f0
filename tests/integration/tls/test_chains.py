"""The chains that the check of TLS files refuses are those that the server, `bao` or the controller cannot use."""

import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import UnreachableError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server as Client
from testkit.authority import Authority
from testkit.local.playbooks.preflight import PASSED, SYSTEMD, Check, check
from testkit.local.plugins import run_plugin
from testkit.local.servers import LOOPBACK, Cluster, Server, free_ports, is_free, server_binary
from testkit.messages import Mentions
from testkit.odd_chains import CHAINS, NAMES, Chain
from testkit.system_programs import need
from testkit.waiting import wait_for

__all__ = ["check"]  # fixture

pytestmark = pytest.mark.long


@contextmanager
def serving(certificate: Path, key: Path, directory: Path) -> Iterator[Server]:
    """Start a server with these files, and wait until it has started or has ended."""
    (server,) = Cluster(directory / "servers", ["n1"], Authority(directory)).servers
    shutil.copy(certificate, directory / f"{server.fqdn}.crt")
    shutil.copy(key, directory / f"{server.fqdn}.key")
    server.start()
    try:
        wait_for(lambda: server.process.poll() is not None or "started!" in server.journal(), 60, server.journal)
        yield server
    finally:
        server.kill()


def bao_connects(server: Server, ca: Path) -> bool:
    options = [f"-address=https://{LOOPBACK}:{server.port}", f"-ca-cert={ca}", f"-tls-server-name={server.fqdn}"]
    environment = {"HOME": str(server.directory), "BAO_MAX_RETRIES": "0"}
    command = [server_binary(), "status", *options]
    result = subprocess.run(command, capture_output=True, text=True, env=environment, check=False)
    print(result.stderr)
    return "Sealed" in result.stdout


def controller_connects(server: Server, ca: Path) -> bool:
    try:
        Client(server.node, str(ca), 30.0, 1).request("GET", "sys/seal-status")
    except UnreachableError as error:
        print(error)
        return False
    return True


@pytest.mark.parametrize("chain", CHAINS.values(), ids=CHAINS)
def test_the_real_programs_agree_with_the_check(chain: Chain, tmp_path: Path) -> None:
    """tests/unit/plugin_utils/tls/test_validate.py expects the same results from the check."""
    certificate, key, ca = chain.write(tmp_path / "chain")

    with serving(certificate, key, tmp_path) as server:
        assert is_free(server.port) is not chain.starts, server.journal()
        if chain.starts:
            assert (bao_connects(server, ca) and controller_connects(server, ca)) is not bool(chain.refusal)


def tls_files(certificate: Path, key: Path, ca: Path, port: int, **options):
    files = {"certificate_file": str(certificate), "key_file": str(key), "key": key.read_text(), "ca_file": str(ca)}
    where = {"names": NAMES, "address": LOOPBACK, "port": port, "task_vars": {"inventory_hostname": "n1"}}
    return run_plugin("tls_files", **files, **where, **options).succeeded()


def test_a_defect_is_only_a_warning_for_the_served_certificate(tmp_path: Path) -> None:
    served, new = (CHAINS["critical dirName"].write(tmp_path / name) for name in ("served", "new"))

    with serving(*served[:2], tmp_path) as server:
        in_use, not_in_use = tls_files(*served, server.port), tls_files(*new, server.port)
    stopped = tls_files(*served, server.port)

    assert (in_use["problems"], "dirName" in in_use.warnings) == ([], True)
    assert (not_in_use["problems"], stopped["problems"]) == ([Mentions("dirName")], [Mentions("dirName")])


@pytest.mark.parametrize("name", ["pathlen 0", "negative serial of the root", "negative serial of the node"])
def test_a_defect_stops_a_restore_only_if_the_server_could_not_start(name: str, tmp_path: Path) -> None:
    chain = CHAINS[name]

    result = tls_files(*chain.write(tmp_path), *free_ports(1), restoring=True)

    assert (result["problems"] == [], chain.refusal in result.warnings) == (chain.starts, chain.starts)


def test_a_defective_ca_is_refused_unless_the_node_has_it(check: Check, authority: Authority, tmp_path: Path) -> None:
    certificate, key = authority.issue("here.test", "down.test", "secrets.test")
    _, _, defective = CHAINS["negative serial of the root"].write(tmp_path / "chain")
    both = tmp_path / "both.crt"
    both.write_text(authority.ca_file.read_text() + defective.read_text())
    # The check runs in its own network. This server ends after one handshake.
    serve = f"timeout 300 {need('openssl')} s_server -quiet -naccept 1 -accept 8200 -cert {certificate} -key {key} -www"
    ca_file = f"{{{{ '{both}' if inventory_hostname == 'here' else '{authority.ca_file}' }}}}"
    variables = {"vault_server_tls_ca_file": ca_file, "__vault_server_tls_dir": "/srv", "vault_api_port": 8200}

    def run(installed: Path) -> str:
        return check(f"{SYSTEMD} && cp {installed} /srv/ca.crt && ({serve} > /dev/null 2>&1 &)", **variables)

    new, old = run(authority.ca_file), run(both)

    assert ("negative serial number" in new, PASSED in new) == (True, False), new
    assert ("negative serial number" in old, PASSED in old) == (True, True), old
