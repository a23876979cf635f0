"""The chains that the check of TLS files refuses are those that the server, `bao` or the controller cannot use."""

import shutil
import subprocess
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import UnreachableError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server as Client
from testkit.authority import Authority
from testkit.local.servers import LOOPBACK, Cluster, Server, is_free, server_binary
from testkit.odd_chains import CHAINS, Chain
from testkit.waiting import wait_for

pytestmark = pytest.mark.long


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
    (server,) = Cluster(tmp_path / "servers", ["n1"], Authority(tmp_path)).servers
    shutil.copy(certificate, tmp_path / f"{server.fqdn}.crt")
    shutil.copy(key, tmp_path / f"{server.fqdn}.key")

    server.start()
    try:
        wait_for(lambda: server.process.poll() is not None or "started!" in server.journal(), 60, server.journal)
        assert is_free(server.port) is not chain.starts, server.journal()
        if chain.starts:
            assert (bao_connects(server, ca) and controller_connects(server, ca)) is not bool(chain.refusal)
    finally:
        server.kill()
