"""A server with a user's secrets, and the commands that deliver them to a VM or a program."""

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from testkit.authority import Authority
from testkit.local.configured import Configured, declared
from testkit.local.servers import Cluster
from testkit.paths import ROOT

ADA = "ada@egi.eu"
PASSWORD = "sesame-4711"
ORCHESTRATORS = [
    {"name": "im", "secrets": ["secrets/vos/vo.one/im/*", "secrets/vos/vo.two/app"], "addresses": ["127.0.0.1"]}
]


@pytest.fixture(scope="module")
def service(tmp_path_factory: pytest.TempPathFactory, request: pytest.FixtureRequest) -> Iterator[Configured]:
    """A service with secrets of ada and of her VO."""
    directory = tmp_path_factory.mktemp("delivery")
    authority = Authority(directory)
    cluster = Cluster(directory, ["one"], authority)
    authority.issue(cluster.servers[0].fqdn, "localhost")
    try:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("TZ", getattr(request, "param", "Europe/Bratislava"))  # the API gives times in the server's zone
            service = Configured.start(cluster, ROOT / "files/policies")
        declaration = declared(service.provider)
        declaration["services"] = ORCHESTRATORS
        service.run(declaration).succeeded()
        root = service.client()
        root.write(f"secrets/users/{ADA}/app/db", {"password": PASSWORD, "port": 5432})
        root.write(f"secrets/users/{ADA}/app/web", {"key": PASSWORD})
        for path in ("vo.one/shared", "vo.one/im/app", "vo.two/app", "vo.two/app/more"):
            root.write(f"secrets/vos/{path}", {"key": PASSWORD})
        yield service
    finally:
        cluster.stop()


def command_arguments(service: Configured, *options: str, **login: str) -> dict[str, Any]:
    """Return the arguments of `subprocess` for the user's command."""
    server = service.cluster.servers[0]
    where = {"VAULT_ADDR": f"https://localhost:{server.port}", "SSL_CERT_FILE": str(server.ca_file)}
    return {
        "args": [sys.executable, str(ROOT / "files/delivery/secrets-for-vm"), *options],
        "env": {"PATH": os.environ["PATH"], **where, **login},
    }


def secrets_for_vm(service: Configured, *options: str, **environment: str) -> subprocess.CompletedProcess[str]:
    """Run the user's command, by default as ada."""
    login = environment or {"OIDC_ACCESS_TOKEN": service.provider.token(ADA, entitlements=["urn:one"])}
    result = subprocess.run(
        **command_arguments(service, *options, **login), capture_output=True, text=True, check=False, timeout=120
    )
    output = result.stdout + result.stderr
    assert "Traceback" not in output
    login = {name: value for name, value in login.items() if name != "VAULT_ADDR"}
    assert not [secret for secret in (PASSWORD, *map(str.strip, login.values())) if secret in output], output
    return result


def user_data(service: Configured, *options: str, **environment: str) -> str:
    result = secrets_for_vm(service, "--ca-file", str(service.cluster.servers[0].ca_file), *options, **environment)
    assert result.returncode == 0, result.stderr
    return result.stdout


def written_files(data: str) -> list[tuple[str, str, str]]:
    """Return the mode, the path and the content of each file that uncompressed user data writes."""
    if data.startswith("#cloud-config"):
        return [(file["permissions"], file["path"], file["content"]) for file in yaml.safe_load(data)["write_files"]]
    return re.findall(r"(?ms)^install -D -m (\d+) /dev/stdin (\S+) << 'EOF'\n(.*?)^EOF$", data)


class Vm:
    """A directory with the files that cloud-init writes."""

    def __init__(self, root: Path, data: str) -> None:
        self.root = root
        for mode, name, content in written_files(data):
            path = root / name.lstrip("/")
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(content.replace("/etc/egi-secrets", f"{root}/etc/egi-secrets"))
            path.chmod(int(mode, 8))
        self.command = [sys.executable, str(root / "usr/local/sbin/open-secrets")]

    def start(self, *options: str, tokens: str = "") -> tuple[int, str]:
        """Run the program of egi-secrets.service. Return its exit code and what it writes to the journal."""
        result = subprocess.run(
            [*self.command, *options], input=tokens, capture_output=True, text=True, check=False, timeout=120
        )
        return result.returncode, result.stdout + result.stderr

    @property
    def secrets(self) -> dict[str, str]:
        folder = self.root / "etc/egi-secrets"
        return {str(path.relative_to(folder)): path.read_text() for path in folder.rglob("*") if path.is_file()}


@pytest.fixture(scope="module")
def orchestrator(service: Configured) -> dict[str, str]:
    return orchestrator_login(service, "im")


def orchestrator_login(service: Configured, name: str) -> dict[str, str]:
    """Return the environment with the login of an orchestrator."""
    root, role = service.client(), f"auth/approle/role/{name}"
    return {
        "VAULT_ROLE_ID": (root.read(f"{role}/role-id") or {})["role_id"],
        "VAULT_SECRET_ID": root.write(f"{role}/secret-id", {})["data"]["secret_id"],
    }


def start_program(
    service: Configured, folder: Path, tokens: str, *command: str, options: tuple[str, ...] = (), **variables: str
) -> subprocess.CompletedProcess[str]:
    server = service.cluster.servers[0]
    environment = {"VAULT_ADDR": f"https://localhost:{server.port}", "SSL_CERT_FILE": str(server.ca_file)}
    return subprocess.run(
        [sys.executable, str(ROOT / "files/delivery/run-with-secrets"), *options, str(folder), *command],
        input=tokens,
        env={"PATH": os.environ["PATH"], **environment, **variables},
        capture_output=True,
        text=True,
        check=False,
        timeout=20,
    )
