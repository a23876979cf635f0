"""Keycloak as a process on loopback, with TLS and a database in memory."""

import os
import secrets
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import requests

from testkit.authority import Authority
from testkit.lab.sign_in import session
from testkit.local.servers import LOOPBACK, free_ports
from testkit.system_programs import CACHE
from testkit.waiting import wait_for

COMMAND = CACHE / "keycloak/bin/kc.sh"
SECONDS = 300  # timeout of a request; importing a realm is slow on a busy machine


@dataclass
class Keycloak:
    url: str
    ca_file: Path
    admin_secret: str = field(repr=False)

    def request(self, method: str, path: str, **options: Any) -> requests.Response:
        with session(LOOPBACK, self.ca_file) as connection:
            return connection.request(method, f"{self.url}/{path}", timeout=SECONDS, **options)

    def log_in(self) -> requests.Response:
        form = {"grant_type": "client_credentials", "client_id": "tests", "client_secret": self.admin_secret}
        return self.request("POST", "realms/master/protocol/openid-connect/token", data=form)

    def admin(self, method: str, path: str, body: object = None) -> Any:
        """Call the admin API below /admin/realms/."""
        headers = {"Authorization": f"Bearer {self.log_in().json()['access_token']}"}
        response = self.request(method, f"admin/realms/{path}", json=body, headers=headers)
        assert response.ok, f"{method} {path}: HTTP {response.status_code} {response.text}"
        return response.json() if response.content else None


@contextmanager
def started(directory: Path) -> Iterator[Keycloak]:
    assert COMMAND.exists(), "Keycloak is not installed. Run: make test-part PART=keycloak"
    authority, (port,) = Authority(directory, "CA of Keycloak"), free_ports(1)
    certificate, key = authority.issue("localhost")
    keycloak, log = Keycloak(f"https://localhost:{port}", authority.ca_file, secrets.token_hex()), directory / "log"
    settings = {
        "KC_HOSTNAME": keycloak.url,
        "KC_HTTP_HOST": LOOPBACK,
        "KC_HTTPS_PORT": str(port),
        "KC_HTTPS_CERTIFICATE_FILE": str(certificate),
        "KC_HTTPS_CERTIFICATE_KEY_FILE": str(key),
        "KC_CACHE": "local",  # otherwise it looks for other nodes
        "KC_BOOTSTRAP_ADMIN_CLIENT_ID": "tests",
        "KC_BOOTSTRAP_ADMIN_CLIENT_SECRET": keycloak.admin_secret,
        "JAVA_OPTS_APPEND": "-XX:TieredStopAtLevel=1",  # needs less CPU time in a short run
    }
    with log.open("wb") as output:
        process = subprocess.Popen(
            [COMMAND, "start", "--optimized"], env=os.environ | settings, stdout=output, stderr=output, process_group=0
        )

    def is_ready() -> bool:
        assert process.poll() is None, log.read_text()
        with suppress(requests.ConnectionError):
            return keycloak.log_in().ok
        return False

    try:
        wait_for(is_ready, 900, log.read_text)
        yield keycloak
    finally:
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()
