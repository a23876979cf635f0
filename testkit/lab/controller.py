"""The computer of an operator who has installed the collection: no checkout, no ansible.cfg, a copy of the example."""

import os
import re
import shutil
import subprocess
import sys
import sysconfig
from pathlib import Path
from typing import Any

import yaml

from testkit.clones import git
from testkit.lab.hosts import ANSI, Lab, Run, with_hosts_file
from testkit.paths import ROOT
from testkit.server_versions import TESTED
from testkit.stand_ins import mirror

DEPRECATED = "[DEPRECATION WARNING]"
SSH_CONFIG = """\
User debian
IdentityFile {state}/ssh/ansible_ed25519
HostKeyAlias {address}
UserKnownHostsFile {state}/ssh/known_hosts
"""


class Encrypted(str):
    """A value from `ansible-vault encrypt_string`."""

    __slots__ = ()


yaml.SafeDumper.add_representer(Encrypted, lambda dumper, text: dumper.represent_scalar("!vault", str(text), style="|"))


class Controller:
    """Installs the collection and its declared requirements, and nothing else.

    Args:
        lab: the lab whose hosts it reaches by their names.
        home: an empty directory.
        source: `git` for the last commit, or `package` for a package built from the checkout.
        newest: take the newest ansible-core and packages that pip gives, as the README does. Otherwise the pinned ones.
    """

    def __init__(self, lab: Lab, home: Path, source: str, *, newest: bool = False) -> None:
        self.lab = lab
        self.home = home
        self.collection = home / ".ansible/collections/ansible_collections/egi/secrets"
        self.service = home / "service"
        self.variables: dict[str, Any] = {}
        self._environment = {
            name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYTHON"))
        }
        self._environment |= {
            "PATH": f"{home}/venv/bin:{os.environ['PATH']}",
            "ANSIBLE_HOME": str(home / ".ansible"),
            "XDG_CACHE_HOME": str(home / ".cache"),
            "ANSIBLE_SSH_COMMON_ARGS": f"-F {home}/ssh-config",  # in place of ~/.ssh/config
            # Each lab needs its own SSH control sockets, because all labs use the same host names.
            "ANSIBLE_SSH_CONTROL_PATH_DIR": str(lab.state / "cp"),
            "VAULT_TOKEN": "",
        }
        self._install(source, newest=newest)
        self._copy_example()
        hosts = [
            f"Host {node}.lab.test\n" + SSH_CONFIG.format(state=lab.state, address=lab.addresses[node]) for node in lab.nodes
        ]
        (home / "ssh-config").write_text("".join(hosts))
        names = "".join(f"{address} {host}.lab.test\n" for host, address in lab.addresses.items())
        (home / "hosts").write_text(f"{Path('/etc/hosts').read_text()}\n{names}")

    def _call(self, *command: str | Path, stdin: str = "") -> str:
        done = subprocess.run(
            command, cwd=self.home, env=self._environment, input=stdin, capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def _install(self, source: str, *, newest: bool) -> None:
        (self.home / "pins").write_text("" if newest else self._call(sys.executable, "-m", "pip", "freeze"))
        self._call(sys.executable, "-m", "venv", "venv")
        pip = ("python", "-m", "pip", "install", "--constraint", "pins")
        self._call(*pip, "ansible-core")
        url = f"git+file://{ROOT}"
        if source == "package":
            self._call("ansible-galaxy", "collection", "build", ROOT)
            url = str(next(self.home.glob("egi-secrets-*.tar.gz")))
        self._call("ansible-galaxy", "collection", "install", "--no-deps", url)
        self._call(*pip, "--requirement", self.collection / "meta/requirements.txt")
        # The lab does not need Galaxy: the checkout's environment has these collections.
        for name in yaml.safe_load((ROOT / "galaxy.yml").read_text())["dependencies"]:
            link = self.collection.parents[1] / name.replace(".", "/")
            link.parent.mkdir(exist_ok=True)
            link.symlink_to(Path(sysconfig.get_path("purelib"), "ansible_collections", name.replace(".", "/")))

    def _copy_example(self) -> None:
        shutil.copytree(self.collection / "example", self.service)
        (self.service / "ansible.cfg").unlink()
        git(self.service, "init")
        for file in (*self.lab.state.glob("tls/vault-*"), self.lab.state / "ca/ca.crt"):
            shutil.copy(file, self.service / "tls")
        shutil.copytree(self.lab.state / "pgp", self.service / "pgp", dirs_exist_ok=True)
        self.variables = yaml.safe_load((self.service / "inventory/group_vars/all.yml").read_text())
        for name in ("endpoint_failover_dyndns_url", "endpoint_failover_dns_servers", "endpoint_secrets"):
            del self.variables[name]  # as the example advises without a DynDNS service
        newest = self.home / "newest.json"
        newest.write_text(f'{{"tag_name": "v{TESTED}"}}')
        self.set(vault_version=TESTED, vault_newest_release_url=newest.as_uri())
        upstream = mirror.publish(self.home / "mirror", TESTED, ROOT / ".cache/openbao/bao")
        (self.service / "inventory/mirror.yml").write_text(yaml.safe_dump({"all": {"vars": upstream}}))

    def jump(self, node: str, over: str) -> None:
        """Reach a node through another host, by ProxyJump in the configuration of SSH."""
        jump_host = SSH_CONFIG.format(state=self.lab.state, address=self.lab.addresses[over])
        with (self.home / "ssh-config").open("a") as config:
            config.write(f"Host {node}.lab.test\nProxyJump {over}.lab.test\nHost {over}.lab.test\n{jump_host}")

    def set(self, **variables: object) -> None:
        """Edit the copy of the example."""
        self.variables |= variables
        (self.service / "inventory/group_vars/all.yml").write_text(yaml.safe_dump(self.variables))

    def encrypt(self, secret: str) -> Encrypted:
        """Encrypt a value for the inventory."""
        password = f"--vault-password-file={self.lab.state}/vault-password"
        return Encrypted(self._call("ansible-vault", "encrypt", password, "--output", "-", stdin=secret))

    def warnings(self) -> list[str]:
        """Return the deprecation warnings of all runs so far, and Ansible's warnings about groups and templates."""
        log = ANSI.sub("", (self.home / "runs.log").read_text())
        return sorted(
            {*re.findall(rf"(?:{re.escape(DEPRECATED)}|Could not match|Using a template).*(?:\nOrigin: .*)?", log)}
        )

    def files(self) -> dict[Path, int]:
        """Return the modification time of each file in the installed collection, except for the plugins' bytecode."""
        found = (path for path in self.collection.rglob("*") if not path.is_dir())
        return {path: path.lstat().st_mtime_ns for path in found if not path.match("plugins/*/__pycache__/*")}

    def run(self, playbook: str, *arguments: str, operator: str = "alice", jwt: str = "", password: bool = False) -> Run:
        """Run a playbook by its name in the collection."""
        options = [f"--vault-password-file={self.lab.state}/vault-password"] if password else []
        command = ["ansible-playbook", "-i", "inventory", f"egi.secrets.{playbook}", *options, *arguments]
        return self.execute(command, operator, {"OIDC_ACCESS_TOKEN": jwt})

    def execute(self, command: list[str], operator: str, variables: dict[str, str], typed: str = "") -> Run:
        """Commit the copy of the example, and run a command in it. Only this run sees the lab's names in /etc/hosts."""
        git(self.service, "add", ".gitignore", "inventory", "pgp", "tls")
        git(self.service, "commit", "--allow-empty", "--message", "Edit the inventory")
        done = subprocess.run(
            [*with_hosts_file(self.home / "hosts"), *command], cwd=self.service, text=True, check=False,
            input=typed, start_new_session=bool(typed),  # otherwise, passwords are read from the terminal
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            env=self._environment | {"GNUPGHOME": str(self.lab.state / "gpg" / operator)} | variables,
        )  # fmt: skip
        with (self.home / "runs.log").open("a") as log:
            log.write(done.stdout)
        return Run(done.returncode, ANSI.sub("", done.stdout))

    def play(self, playbook: str, *arguments: str, operator: str = "alice", jwt: str = "", password: bool = False) -> Run:
        """Run a playbook that must succeed."""
        run = self.run(playbook, *arguments, operator=operator, jwt=jwt, password=password)
        assert run.returncode == 0, f"{playbook} failed:\n{run.output[-6000:]}"
        return run
