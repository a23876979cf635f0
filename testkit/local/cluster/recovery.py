"""Runs the playbooks of a recovery on directories of this machine, with real servers and a controller for each operator.

The tasks that install a host are replaced, and a script stands in for systemd.
"""

import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils import products
from testkit.lab.hosts import Run
from testkit.local.cluster.ceremony import OPERATORS, Ceremony
from testkit.local.recipes.shells import ansible_environment, environment, run
from testkit.local.servers import Cluster, Server, server_binary
from testkit.manual import Page, filled_in, in_turn
from testkit.paths import ROOT
from testkit.system_programs import need

REPLACED_TASKS = {
    "vault_server/tasks/main.yml": [
        {"import_tasks": "read-state.yml"},
        {"command": "systemctl start openbao", "when": "not __vault_server_joins_later"},
        {"import_tasks": "read-state.yml"},
    ],
    "vault_server/tasks/preflight.yml": [],
    "auto_unseal/tasks/look.yml": [{"set_fact": {"auto_unseal_installed": {"stat": {"exists": False}}}}],
}
TELEMETRY = 'telemetry {\n  prometheus_retention_time = "1h"\n  disable_hostname = true\n}\n'
MOVE_ASIDE = Page("docs/runbooks/damaged-node.md").block("The data is in")
ABANDON = Page("docs/runbooks/restore-cluster.md").section("Abandon a restore")
PUT_BACK = in_turn(
    ABANDON.block("TIME"),
    ABANDON.block("Ready to copy"),
    ABANDON.block("systemctl disable --now"),
    ABANDON.block("auto-unseal hold"),
    ABANDON.block("The old data is back"),
    ABANDON.block("systemctl enable"),
)


class Hosts:
    """Takes over the servers of a ceremony, and leaves them stopped. All nodes and controllers get its current bundle."""

    def __init__(self, ceremony: Ceremony, root: Path) -> None:
        need("setsid")  # its package also has flock
        self.ceremony, self.root, self.servers = ceremony, root, ceremony.cluster.servers
        ceremony.cluster.stop()
        collection = root / "ansible_collections/egi/secrets"
        for folder in ("files", "meta", "playbooks", "plugins", "roles"):
            shutil.copytree(ROOT / folder, collection / folder)
        for file, tasks in REPLACED_TASKS.items():
            (collection / "roles" / file).write_text(json.dumps(tasks))
        self.groups = {"vault": {server.name: self._install(server) for server in self.servers}}
        for operator in OPERATORS:
            shutil.copytree(ceremony.controller, root / operator / ".state")
            (root / operator / "inventory").mkdir()
            (root / operator / "inventory/defaults.yml").write_text("plugin: egi.secrets.defaults\n")

    def _environment(self, server: Server) -> dict[str, str]:
        home, script = server.directory, Path(__file__).with_name("systemctl")
        systemctl = f'NODE={home} BINARY={server_binary()} exec bash {script} "$@"'
        python = f'PATH={home}/bin:$PATH exec {sys.executable} "$@"'
        return environment(home, systemctl=systemctl, python=python, journalctl="true")

    def _install(self, server: Server) -> dict[str, object]:
        """Create the files of a node, and return its variables."""
        home = server.directory
        self._environment(server)
        shutil.copytree(self.ceremony.controller, home / "etc")
        (home / "etc/server.hcl").write_text((home / "server.hcl").read_text() + TELEMETRY)
        profile = products.product_profile("openbao")
        paths = {name: f"{home}/{name}" for name in profile["paths"]}
        paths |= {"config_dir": f"{home}/etc", "data_dir": f"{home}/raft", "socket": str(server.socket)}
        Path(paths["tls_dir"]).mkdir()
        for name in ("ca.crt", "server.crt", "server.key"):  # an installed node has them. This server reads its own
            Path(paths["tls_dir"], name).touch()
        return {
            "ansible_python_interpreter": f"{home}/bin/python",
            "backup_directory": f"{home}/backups",
            "test_home": str(home),
            "test_profile": profile | {"paths": paths, "config_file": "server.hcl", "user": "root"},
            "vault_node_id": server.name,
            "vault_node_fqdn": server.fqdn,
            "vault_api_port": server.port,
            "vault_cluster_port": server.cluster_port,
        }

    def on_each_node(self, commands: str, *names: str) -> list[subprocess.CompletedProcess[str]]:
        """Run commands of the manual on these nodes, or on all. `TIME` stands for the oldest data that was moved aside."""
        results = []
        for server in [self.ceremony.cluster[name] for name in names] or self.servers:
            home = server.directory
            oldest = min((path.name for path in home.glob("raft.old/*")), default="")
            values = {"/var/lib/openbao": home / "raft", "/etc/openbao": home / "etc", "TIME": oldest}
            filled = filled_in(commands, {key: value for key, value in values.items() if key in commands})
            results.append(run(filled, home, self._environment(server)))
        return results

    def set_ssh(self, name: str, *, works: bool) -> None:
        """Make a node unreachable for Ansible, or reachable again. Its server is not affected."""
        environment(self.root, no_ssh="echo 'ssh: No route to host' >&2; exit 255")
        self.groups["vault"][name] |= {
            "ansible_connection": "local" if works else "ssh",
            "ansible_host": "127.0.0.1",
            "ansible_ssh_executable": f"{self.root}/bin/no_ssh",
        }

    def on_controller(self, operator: str, commands: str) -> Run:
        """Run commands of the manual in the shell of an operator, who has one share."""
        home = self.root / operator
        variables = {
            "ansible_connection": "local",
            "ansible_become": False,
            "service_zone": "test",
            "endpoint_names": [],
            "vault_version": "99.0.0",  # it must not be older than the server that the tests use
            "vault_connect_address": "127.0.0.1",
            "vault_node_ipv4": ["127.0.0.1"],
            "vault_cluster_name": "test",
            "vault_cluster_ca_file": str(self.ceremony.cluster.ca_file),
            "vault_cluster_operators": self.ceremony.operators,
            "vault_cluster_gnupg_homes": self.ceremony.homes(operator),
        }
        inventory = {"all": {"vars": variables}} | {group: {"hosts": hosts} for group, hosts in self.groups.items()}
        (home / "inventory/hosts.yml").write_text(json.dumps(inventory))
        paths = {f"__{role}_profile": "{{ test_profile }}" for role in ("recovery", "vault_server", "vault_cluster")}
        paths["__vault_server_paths"] = "{{ test_profile.paths }}"
        paths |= {name: f"{{{{ test_home }}}}/{name}" for name in ("__backup_state_dir", "__vault_cluster_drop_ins")}
        (home / "paths.json").write_text(json.dumps(paths))
        commands = commands.replace("--ask-become-pass", "").replace("-i inventory", "-i inventory -e @paths.json")
        result = run(commands, home, ansible_environment(home) | {"ANSIBLE_COLLECTIONS_PATH": str(self.root)})
        return Run(result.returncode, result.stdout + result.stderr)

    def play(self, operator: str, arguments: str, code: int = 0) -> str:
        """Run a playbook of egi.secrets.operate, which must exit with `code`. Return its output."""
        result = self.on_controller(operator, f"ansible-playbook -i inventory egi.secrets.operate.{arguments}")
        assert result.returncode == code, result.output
        return result.text

    def keys_of(self, operator: str) -> str:
        """Return the id of the keys on an operator's controller."""
        return str(json.loads((self.root / operator / ".state/unseal-bundle.json").read_text())["bundle_id"])


@pytest.fixture
def single(tmp_path, authority, people):
    cluster = Cluster(tmp_path / "servers", ["n1"], authority)
    cluster.start()
    try:
        ceremony = Ceremony(cluster, people, tmp_path / "controller")
        ceremony.stand_up()
        yield ceremony
    finally:
        cluster.stop()
