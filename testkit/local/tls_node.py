"""A running server whose TLS files a test can change."""

import signal
import time
from pathlib import Path
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.node import certificates, listeners
from ansible_collections.egi.secrets.plugins.module_utils.node.listeners import Listener, ListenerState
from testkit.authority import Authority
from testkit.local.plugins import Result, run_plugin
from testkit.local.servers import LOOPBACK, Server, free_ports

GENERIC = "vault.bao.test"


class TlsNode:
    """A running server with two listeners, whose TLS files the test changes."""

    def __init__(self, server: Server, authority: Authority) -> None:
        self.server = server
        (self.extra,) = free_ports(1)
        self.certificate, self.key = (server.directory / name for name in ("server.crt", "server.key"))
        self.write(*authority.issue(server.fqdn, GENERIC))
        self._configure()

    def _configure(self) -> None:
        settings = self.server.directory / "server.hcl"
        (unused,) = free_ports(1)
        pair = f'tls_cert_file = "{self.certificate}"\n  tls_key_file = "{self.key}"\n}}\n'
        head, _, tail = settings.read_text().partition("tls_cert_file")
        second = f'address = "{LOOPBACK}:{self.extra}"\n  cluster_address = "{LOOPBACK}:{unused}"\n  {pair}'
        settings.write_text(f'{head}{pair}\nlistener "tcp" {{\n  {second}{tail.partition("}")[2]}')

    def write(self, certificate: Path, key: Path) -> None:
        self.write_certificate(certificate)
        self.key.write_bytes(key.read_bytes())

    def write_certificate(self, certificate: Path) -> None:
        self.certificate.write_bytes(certificate.read_bytes())

    @property
    def sha256(self) -> str:
        """SHA-256 of the certificate on disk."""
        return certificates.fingerprints(self.certificate.read_text())[0]

    def reload(self) -> None:
        assert self.server.process is not None
        logged = (self.server.directory / "server.log").stat().st_size
        self.server.process.send_signal(signal.SIGHUP)
        deadline = time.monotonic() + 60
        while b"reload triggered" not in (self.server.directory / "server.log").read_bytes()[logged:]:
            assert time.monotonic() < deadline
            time.sleep(0.05)

    def await_journal(self, fragment: str) -> None:
        deadline = time.monotonic() + 60
        while fragment not in self.server.journal():
            assert time.monotonic() < deadline, self.server.journal()
            time.sleep(0.05)

    @property
    def arguments(self) -> list[dict[str, Any]]:
        return [
            {"node": self.server.name, "address": LOOPBACK, "port": port, "names": [self.server.fqdn, GENERIC]}
            for port in (self.server.port, self.extra)
        ]

    def check(self, ca: Path, **arguments: Any) -> Result:
        return run_plugin("tls_listeners", listeners=self.arguments, ca_file=str(ca), **arguments).succeeded()

    def state(self, ca: Path) -> ListenerState:
        return listeners.check(Listener(self.server.name, LOOPBACK, self.server.port, (self.server.fqdn,)), ca.read_text())
