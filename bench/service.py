"""A temporary server on loopback for benchmarks, with the lab's settings: Raft, TLS and two audit devices."""

import os
import shutil
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

PROJECT = Path(__file__).resolve().parents[1]

from ansible.plugins.loader import init_plugin_loader  # noqa: E402

init_plugin_loader([str(PROJECT / "collections")])  # makes ansible_collections.egi.secrets importable
os.environ.setdefault("VAULT_TEST_BINARY", str(PROJECT / ".cache" / "openbao" / "bao"))

from testkit.authority import Authority  # noqa: E402
from testkit.local.configured import Configured, declared  # noqa: E402
from testkit.local.servers import LOOPBACK, Cluster, free_ports  # noqa: E402

POLICIES = PROJECT / "files" / "policies"
# Settings that the lab's servers have and the tests' servers do not. The second listener is reached as localhost, because
# community.hashi_vault has no `connect_address`.
_SETTINGS = """
log_level = "info"

listener "tcp" {{
  address          = "{loopback}:{port}"
  cluster_address  = "{loopback}:{cluster_port}"
  tls_cert_file    = "{certificate}"
  tls_key_file     = "{key}"
  tls_min_version  = "tls12"
  max_request_size = 1048576
}}

audit "file" "one" {{
  options {{ file_path = "{audits[0]}" }}
}}

audit "file" "two" {{
  options {{ file_path = "{audits[1]}" }}
}}

telemetry {{
  prometheus_retention_time = "60s"
  disable_hostname          = true
}}
"""


@dataclass
class BareServer:
    """An unsealed server without configuration.

    Attributes:
        configured: the server, and the key pair that signs access tokens.
        directory: contains all its files.
        url: for clients that need a name in DNS.
        audit: the first audit log.
    """

    configured: Configured
    directory: Path
    url: str
    audit: Path

    @property
    def ca_file(self) -> Path:
        """The CA of its certificates."""
        return self.configured.cluster.ca_file

    def requests(self) -> int:
        """Return the number of requests in its audit log."""
        with self.audit.open("rb") as log:
            return sum(b'"type":"request"' in line for line in log)

    def memory(self) -> float:
        """Return its resident memory in MB."""
        process = self.configured.cluster.servers[0].process
        assert process is not None
        status = Path(f"/proc/{process.pid}/status").read_text()
        return next(int(line.split()[1]) for line in status.splitlines() if line.startswith("VmRSS:")) / 1024

    def stored(self) -> tuple[float, float]:
        """Return the sizes of the database and of the Raft log in MB."""
        raft = self.configured.cluster.servers[0].directory / "raft"
        return (raft / "vault.db").stat().st_size / 1e6, (raft / "raft" / "raft.db").stat().st_size / 1e6


@contextmanager
def service() -> Iterator[BareServer]:
    """Start a server. Stop it and delete its files afterwards."""
    directory = Path(tempfile.mkdtemp(prefix="bench-"))
    authority = Authority(directory)
    cluster = Cluster(directory, ["one"], authority)
    certificate, key = authority.issue("localhost")
    port, cluster_port = free_ports(2)
    audits = [directory / f"audit-{number}" / "audit.log" for number in (1, 2)]
    for path in audits:
        path.parent.mkdir()
    with (cluster.servers[0].directory / "server.hcl").open("a") as file:
        file.write(
            _SETTINGS.format(
                loopback=LOOPBACK, port=port, cluster_port=cluster_port, certificate=certificate, key=key, audits=audits
            )
        )
    try:
        yield BareServer(Configured.start(cluster, POLICIES), directory, f"https://localhost:{port}", audits[0])
    finally:
        cluster.stop()
        shutil.rmtree(directory)


def declaration(server: BareServer, vos: int) -> dict[str, Any]:
    """Return the tests' declaration with this number of VOs. Members of every tenth VO can only read."""
    many = [_vo(number) for number in range(vos)]
    return declared(
        server.configured.provider,
        vos=many,
        quotas=[{"name": "logins", "settings": {"path": "auth/jwt/login", "rate": 100000}}],
    )


def _vo(number: int) -> dict[str, Any]:
    name = f"vo{number}.example.org"
    group = f"urn:mace:egi.eu:group:{name}"
    each = {"name": name, "entitlement": f"{group}:role=member#aai.egi.eu"}
    return each if number % 10 else {**each, "members": "read", "writers": [f"{group}:role=manager#aai.egi.eu"]}
