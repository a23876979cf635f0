"""One server with the configuration of the lab and two teams, and the commands of members and hosts."""

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible.template import trust_as_template

from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.teams import declaration, objects
from testkit.authority import Authority
from testkit.inventories import Inventory
from testkit.local.configured import OPERATOR, Configured
from testkit.local.personas import PersonaService
from testkit.local.plugins import Result, run_plugin
from testkit.local.servers import LOOPBACK, Cluster, free_ports, server_binary
from testkit.paths import ROOT
from testkit.stand_ins.checkin import checkin

PLUGINS = ROOT / "plugins"
JOB = {"auth": "approle", "name": "job", "settings": {"token_policies": ["team.infra.releases.sign"]}}
MASTER, VALUE = "teams/data/infra/master/cloud", "the master password"


def members(*names: str) -> list[dict[str, str]]:
    return [{"name": name, "subject": f"{name}@egi.eu"} for name in names]


INFRA: dict[str, Any] = {
    "name": "infra",
    "members": members("ada", "ben", "cleo"),
    "folders": [
        {"name": "portals", "write": ["ada"]},
        {"name": "master", "read": ["ada", "ben"], "write": ["ada"], "approve": ["ben", "cleo"]},
    ],
    "signing_keys": [{"name": "releases", "sign": ["ada"]}],
    "backup_keys": [{"name": "backups", "decrypt": ["ada", "ben"], "approve": ["ben", "cleo"]}],
    "hosts": [
        {"name": "web1", "addresses": [LOOPBACK]},
        {"name": "web1.x", "addresses": [LOOPBACK]},
        {"name": "elsewhere", "addresses": ["192.0.2.1"]},
    ],
    "root_readers": ["ada", "ben"],
    "tls_writers": ["ada"],
}
INFRA2: dict[str, Any] = {
    "name": "infra2",
    "members": members("dan", "eve"),
    "folders": [{"name": "master", "approve": ["dan", "eve"]}],
    "approval_ttl": "10s",
}
TEAMS = [INFRA, INFRA2]


@dataclass
class Teams:
    """The service with teams."""

    service: PersonaService
    authority: Authority
    directory: Path

    @property
    def root(self) -> Server:
        return self.service.server.client()

    @property
    def audit_file(self) -> Path:
        return self.directory / "audit.log"

    def declared(self, teams: list[dict[str, Any]]) -> dict[str, Any]:
        variables = self.service.variables | {"team_secrets_teams": teams}
        role = Inventory("lab", **variables).templar("vault-iisas", "vault_config")
        return role.template(trust_as_template("{{ __vault_config_declared }}"))

    def apply(self, teams: list[dict[str, Any]] = TEAMS) -> Result:
        """Do what the role vault_config does, with the login of a configurator."""
        self.service.server.run(self.declared(teams), jwt=self.service.checkin.token(OPERATOR)).succeeded()
        return self.upkeep(teams, login_role="configurator").succeeded()

    def upkeep(self, teams: list[dict[str, Any]] = TEAMS, **options: Any) -> Result:
        cluster = self.service.server.cluster
        login = {"nodes": cluster.arguments, "ca_file": str(cluster.ca_file), "jwt": self.service.checkin.token(OPERATOR)}
        return run_plugin("teams", teams=teams, **login, **options)

    def token(self, name: str, role: str = "") -> str:
        login = {"jwt": self.service.checkin.token(f"{name}@egi.eu"), "role": role or name}
        return str(self.service.server.client("none").write("auth/team/login", login)["auth"]["client_token"])

    def member(self, name: str) -> Server:
        return self.service.server.client(self.token(name))

    def environment(self, token: str) -> dict[str, str]:
        return self.service.environment | {
            "PATH": f"{self.directory}/bin:{Path(sys.executable).parent}:{os.environ['PATH']}",
            "HOME": str(self.directory / "home"),
            "TMPDIR": str(self.directory / "tmp"),
            "VAULT_TOKEN": token,
        }

    def start(self, token: str, command: str, cwd: Path | None = None, **variables: str) -> subprocess.Popen[str]:
        """Start a shell command of a member."""
        pipe, environment = subprocess.PIPE, self.environment(token) | variables
        shell = ["bash", "-euo", "pipefail", "-c", command]
        return subprocess.Popen(
            shell, env=environment, cwd=cwd, stdin=subprocess.DEVNULL, stdout=pipe, stderr=pipe, text=True
        )

    def run(self, token: str, command: str, cwd: Path | None = None, **variables: str) -> subprocess.CompletedProcess[str]:
        process = self.start(token, command, cwd, **variables)
        output = process.communicate(timeout=300)
        return subprocess.CompletedProcess(command, process.returncode, *output)

    def ok(self, token: str, command: str, cwd: Path | None = None, **variables: str) -> str:
        result = self.run(token, command, cwd, **variables)
        assert result.returncode == 0, result.stderr
        return result.stdout

    def program(self, directory: Path, role: str, **settings: Any) -> list[str]:
        """Write settings and AppRole credentials for the program on hosts and nodes. Return its --settings option."""
        (directory / "state").mkdir(parents=True)
        server, path = self.service.server.cluster.servers[0], f"auth/approle/role/{role}"
        (directory / "role-id").write_text((self.root.read(f"{path}/role-id") or {})["role_id"])
        (directory / "secret-id").write_text(self.root.write(f"{path}/secret-id", {})["data"]["secret_id"])
        (directory / "ca.crt").write_text(server.ca_file.read_text())
        common = {"servers": [{"url": server.url, "address": LOOPBACK}], "state": str(directory / "state")}
        (directory / "settings.json").write_text(json.dumps(common | settings))
        return ["--settings", str(directory)]


class Watch:
    """The job that monitors team secrets on a node. It reads the audit log from now on."""

    def __init__(self, teams: Teams, directory: Path) -> None:
        self.directory, declared_teams = directory, declaration.read(TEAMS)
        self.arguments = teams.program(
            directory,
            "team-watch",
            audit_file=str(teams.audit_file),
            metrics_file=str(directory / "teams.prom"),
            teams=["infra", "infra2"],
            rights=objects.policies_by_subject(declared_teams),
            open_folders=objects.open_folders(declared_teams),
            root_passwords=["infra/root/web1"],
            remind_days=14,
        )
        self.problems()

    def run(self) -> subprocess.CompletedProcess[str]:
        command = [sys.executable, "-P", "-m", "module_utils.programs.teams.main", *self.arguments, "watch", "--now"]
        return subprocess.run(command, env={"PYTHONPATH": str(PLUGINS)}, capture_output=True, text=True, check=False)

    def problems(self, alert: str = "") -> list[str]:
        result = self.run()
        assert result.returncode == 0, result.stderr
        return [problem["what"] for problem in self.report["problems"] if problem["alert"] == alert]

    @property
    def report(self) -> dict[str, Any]:
        return json.loads((self.directory / "state/report.json").read_text())


def accessors(asking: subprocess.Popen[str]) -> str:
    """Return the accessors that a waiting command has printed."""
    assert asking.stderr
    output = ""
    for line in asking.stderr:
        output += line
        if found := re.match(r"  team-secrets approve (.+)", line):
            return found[1]
    raise AssertionError(output)


@contextmanager
def running(directory: Path) -> Iterator[Teams]:
    authority = Authority(directory)
    cluster = Cluster(directory, ["one"], authority)
    server = cluster.servers[0]
    authority.issue(server.fqdn, "localhost")
    with (server.directory / "server.hcl").open("a") as file:
        file.write(f'audit "file" "file" {{\n  options {{\n    file_path = "{directory}/audit.log"\n  }}\n}}\n')
    for folder in ("bin", "home", "tmp"):
        (directory / folder).mkdir()
    (directory / "bin/bao").symlink_to(server_binary())
    for name in ("team-secrets", "team-gpg"):
        (directory / "bin" / name).symlink_to(ROOT / "files/teams/team-secrets")
    with checkin(authority, *free_ports(1)) as provider:
        variables = {
            "vault_config_issuer": provider.issuer,
            "vault_config_issuer_ca_file": str(authority.ca_file),
            "vault_config_operators": [{"name": "alice", "subject": OPERATOR}],
            "vault_config_web_client_secret": "correct horse",
            "vault_config_roles": [JOB],
            "vault_peer_addresses": [LOOPBACK],
            "vault_cluster_ca_file": str(authority.ca_file),
            "vault_api_address": server.url,
            # Only the first of these addresses has a running server.
            "vault_connect_address": "127.0.0.{{ groups['vault'].index(inventory_hostname) + 1 }}",
            "team_secrets_teams": TEAMS,
        }
        with Configured.running(cluster) as configured:
            configured.provider = provider
            teams = Teams(PersonaService(configured, provider, variables, {}), authority, directory)
            configured.run(teams.declared(TEAMS), access_only=True).succeeded()
            teams.apply()
            yield teams
