"""A CA with ACME (pebble), and nodes with a real server, certbot, and the role's nginx. All on loopback."""

import grp
import json
import os
import socket
import ssl
import subprocess
import sys
import urllib.request
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
from secrets import token_urlsafe
from typing import Any

import pytest
from ansible.template import trust_as_template
from cryptography import x509

from ansible_collections.egi.secrets.plugins.filter.files import program_files
from ansible_collections.egi.secrets.plugins.module_utils.node import certificates, listeners, renewal_record
from testkit.authority import Authority
from testkit.inventories import Inventory
from testkit.local.servers import LOOPBACK, Cluster, Server, free_ports
from testkit.local.tls_node import GENERIC, TlsNode
from testkit.paths import ROOT
from testkit.system_programs import need_user_namespaces
from testkit.waiting import wait_for

PACKAGES = ROOT / ".cache/acme"
ROLE = ROOT / "roles/node_certificate"


@contextmanager
def running(command: Sequence[str | Path], log: Path, address: tuple[str, int], **variables: str) -> Iterator[None]:
    """Run a program, and wait until it listens."""
    assert PACKAGES.is_dir(), f"Run: make {PACKAGES}"

    def listens() -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(address) == 0

    with log.open("ab") as out, subprocess.Popen(command, stdout=out, stderr=out, env=os.environ | variables) as process:
        try:
            wait_for(listens, 60, log.read_text)
            yield
        finally:
            process.terminate()


class Pebble:
    """The CA, which requires an external account binding, and its DNS server."""

    def __init__(self, directory: Path, authority: Authority, stack: ExitStack) -> None:
        self.log, self.binding, self.authority = directory / "pebble.log", token_urlsafe(32), authority
        port, management, dns, self._dns_api, self.http_port = free_ports(5)
        self.url = f"https://localhost:{port}/dir"
        program = PACKAGES / "usr/bin/pebble-challtestsrv"
        options = subprocess.run([program, "-help"], capture_output=True, text=True, check=False).stderr
        unused = [f"-{name}=" for name in ("http01", "https01", "tlsalpn01", "doh", "defaultIPv6") if f"-{name} " in options]
        command = [program, f"-dns01={LOOPBACK}:{dns}", f"-management={LOOPBACK}:{self._dns_api}", *unused]
        stack.enter_context(running(command, directory / "dns.log", (LOOPBACK, self._dns_api)))
        certificate, key = authority.issue("localhost")
        settings = {
            "listenAddress": f"{LOOPBACK}:{port}",
            "managementListenAddress": f"{LOOPBACK}:{management}",
            "certificate": str(certificate),
            "privateKey": str(key),
            "httpPort": self.http_port,
            "certificateValidityPeriod": 45 * 86_400,
            "externalAccountBindingRequired": True,
            "externalAccountMACKeys": {"nodes": self.binding},
        }
        (directory / "pebble.json").write_text(json.dumps({"pebble": settings}))
        command = [PACKAGES / "usr/bin/pebble", f"-config={directory}/pebble.json", f"-dnsserver={LOOPBACK}:{dns}"]
        variables = {"PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0", "PEBBLE_AUTHZREUSE": "0"}
        stack.enter_context(running(command, self.log, (LOOPBACK, management), **variables))
        self._management = f"https://localhost:{management}"
        self.root = self._request(f"{self._management}/roots/0")

    def point(self, name: str, address: str) -> None:
        self._request(f"http://{LOOPBACK}:{self._dns_api}/clear-a", {"host": name})
        self._request(f"http://{LOOPBACK}:{self._dns_api}/add-a", {"host": name, "addresses": [address]})

    def status(self, certificate: bytes) -> tuple[str, int | None]:
        """Return Valid or Revoked, and the reason's code of RFC 5280."""
        serial = x509.load_pem_x509_certificate(certificate).serial_number
        found = json.loads(self._request(f"{self._management}/cert-status-by-serial/{serial:016x}"))
        return found["Status"], found.get("Reason")

    @property
    def issued(self) -> int:
        return self.log.read_text().count("Issued certificate serial")

    def _request(self, url: str, body: object = None) -> str:
        https = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=self.authority.ca_file))
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), https)
        with opener.open(url, json.dumps(body).encode() if body else None, timeout=30) as response:
            return str(response.read().decode())


def rendered(text: str, variables: Mapping[str, Any]) -> Any:
    """Render a template with the role's variables."""
    templar = Inventory("lab").templar("vault-infn", ROLE.name)
    templar.available_variables = {**templar.available_variables, **variables}
    return templar.template(trust_as_template(text), escape_backslashes=False)


class Site(TlsNode):
    """A node with the files that the role installs. Its server begins with a certificate of `authority`."""

    def __init__(self, server: Server, authority: Authority, ca: Pebble, address: str) -> None:
        super().__init__(server, authority)
        self.ca, self.address, self.home = ca, address, server.directory
        self._wrapper: list[str | Path] = []
        for name in ("state", "http", "bin"):
            (self.home / name).mkdir()
        self.trust = self.home / "ca.crt"
        self.trust.write_text(authority.ca_file.read_text() + ca.root)
        self.checker_trust, self.binding = self.home / "checker-ca.crt", self.home / "binding.ini"
        self.binding.write_text(f"eab-kid = nodes\neab-hmac-key = {ca.binding}\n")
        self.variables = {
            "ansible_managed": "",
            "vault_node_fqdn": server.fqdn,
            "vault_generic_names": [GENERIC],
            "vault_api_port": server.port,
            "vault_server_extra_ports": [self.extra],
            "vault_server_listen_address": LOOPBACK,
            "vault_server_tls_source": "acme",
            "node_certificate_acme_directory": ca.url,
            "__node_certificate_tls_dir": str(self.home),
            "__node_certificate_state_dir": str(self.home / "state"),
            "__node_certificate_webroot": str(self.home / "http"),
            "__node_certificate_http_dir": str(self.home),
            "__node_certificate_http_port": ca.http_port,
        }
        self.settings = rendered("{{ __node_certificate_settings }}", self.variables)
        self.settings["acme"] |= {"ca_file": str(authority.ca_file), "binding_file": str(self.binding)}
        self.settings |= {"backup": str(self.home / "backup"), "key_group": grp.getgrgid(os.getegid()).gr_name}
        self.settings["ca_files"][1] = str(self.checker_trust)
        for entry in program_files("renewal", f"{self.home}/library"):
            if "content" in entry:
                Path(entry["path"]).parent.mkdir(parents=True, exist_ok=True)
                Path(entry["path"]).write_text(entry["content"])
        certbot = f'PYTHONPATH={PACKAGES}/usr/lib/python3/dist-packages exec {PACKAGES}/usr/bin/certbot "$@"'
        (self.home / "bin/certbot").write_text(f"#!/bin/sh\n{certbot}\n")
        (self.home / "bin/certbot").chmod(0o755)
        ca.point(server.fqdn, address)

    @contextmanager
    def answering(self, peers: Sequence[str] = ()) -> Iterator[None]:
        """Serve ACME challenges, and forward unknown ones to the members at these addresses."""
        variables = self.variables | {"vault_server_listen_address": self.address, "__node_certificate_peers": list(peers)}
        (self.home / "nginx.conf").write_text(rendered((ROLE / "templates/nginx.conf.j2").read_text(), variables))
        # Run nginx as a single process. If root starts it, its unprivileged workers cannot read the test's directory.
        alone = ("-g", "daemon off; master_process off;")
        command = [PACKAGES / "usr/sbin/nginx", "-e", "stderr", "-c", self.home / "nginx.conf", *alone]
        with running(command, self.home / "nginx.log", (self.address, self.ca.http_port)):
            yield

    def resolve(self, records: Mapping[str, str]) -> None:
        """Let later runs resolve only these names and localhost, from an /etc/hosts of their own."""
        need_user_namespaces()
        lines = [f"{address} {name}\n" for name, address in {"localhost": LOOPBACK, **records}.items()]
        (self.home / "hosts").write_text("".join(lines))
        (self.home / "nsswitch.conf").write_text("hosts: files\n")
        mounts = 'for file in hosts nsswitch.conf; do mount --bind "$0/$file" "/etc/$file"; done; exec "$@"'
        self._wrapper = ["unshare", "--user", "--map-root-user", "--mount", "sh", "-ec", mounts, self.home]
        self.settings["key_group"] = "root"  # the only group in that namespace

    def run(self, *arguments: str, **settings: object) -> subprocess.CompletedProcess[str]:
        """Run secrets-certificate, with other settings if they are given."""
        assert self.server.process
        file, reload = self.home / renewal_record.SETTINGS, ["sh", "-c", f"kill -HUP {self.server.process.pid}"]
        file.write_text(json.dumps(self.settings | {"reload": reload} | settings))
        program = [sys.executable, "-S", "-P", "-m", "secrets_node.programs.renewal"]
        return subprocess.run(
            [*self._wrapper, *program, "--settings", file, *arguments],
            env={"PYTHONPATH": f"{self.home}/library", "PATH": f"{self.home}/bin:/usr/bin:/bin", "HOME": str(self.home)},
            capture_output=True,
            text=True,
            check=False,
        )

    def renew(self, *arguments: str, **settings: object) -> str:
        """Run a renewal that must succeed, and return its output."""
        result = self.run("renew", *arguments, **settings)
        assert result.returncode == 0, result.stderr
        return result.stdout

    def served(self) -> certificates.Certificate:
        """Return the certificate of all listeners, which clients must accept for all names."""
        found = [listeners.check(listeners.Listener(**each), self.trust.read_text()) for each in self.arguments]
        assert [each.errors for each in found] == [{}, {}]
        (certificate,) = {each.certificate for each in found}
        assert certificate
        return certificate

    def disk(self) -> tuple[bytes, bytes]:
        return self.certificate.read_bytes(), self.key.read_bytes()


Sites = Callable[[int], list[Site]]


@pytest.fixture(scope="module")
def ca(tmp_path_factory: pytest.TempPathFactory, authority: Authority) -> Iterator[Pebble]:
    with ExitStack() as stack:
        yield Pebble(tmp_path_factory.mktemp("pebble"), authority, stack)


@pytest.fixture
def sites(tmp_path: Path, authority: Authority, ca: Pebble) -> Iterator[Sites]:
    """Return a function that starts nodes which forward challenges to each other. The generic name points to the first."""

    def start(count: int) -> list[Site]:
        cluster = Cluster(tmp_path, [f"n{number}" for number in range(count)], authority)
        sites = [Site(server, authority, ca, f"127.0.0.{11 + at}") for at, server in enumerate(cluster.servers)]
        stack.callback(cluster.stop)
        cluster.start()
        for site in sites:
            stack.enter_context(site.answering([other.address for other in sites if other is not site]))
        ca.point(GENERIC, sites[0].address)
        return sites

    with ExitStack() as stack:
        yield start


@pytest.fixture
def site(sites: Sites) -> Site:
    return sites(1)[0]


def own_files(pair: tuple[Path, Path]) -> dict[str, Any]:
    """Return the settings for files of a site's own client."""
    return {"source": "node", "own_certificate": str(pair[0]), "own_key": str(pair[1])}


def last_error(site: Site) -> str:
    return str((renewal_record.read(site.home) or {})["error"])
