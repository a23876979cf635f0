"""Operators' copies and clones of the example, whose playbooks reach a real server but no host."""

import copy
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.applied_inventory import VARIABLE
from testkit.clones import commit, git
from testkit.lab.controller import Encrypted
from testkit.local.configured import OPERATOR
from testkit.local.personas import running
from testkit.manual import Page
from testkit.paths import ROOT
from testkit.pgp_homes import PgpHome
from testkit.stand_ins.checkin import CLIENT, WEB_CLIENT

APPLY = "operate.apply_config -e new_backup=false"
OVERRIDE = f"-e {VARIABLE}=false"
NO_HOSTS = {
    "ansible_connection": "local",
    "ansible_become": False,
    "ansible_python_interpreter": "/bin/false",
    "vault_newest_release_url": "",
}


class Repository:
    """An operator's copy of the example. The names of its hosts do not exist, and SSH always fails."""

    def __init__(self, folder, people):
        self.folder = Path(shutil.copytree(ROOT / "example", folder))
        self.file = self.folder / "inventory/group_vars/all.yml"
        self.variables = yaml.safe_load(self.file.read_text())
        subjects = {"alice": OPERATOR, "bob": "bob@egi.eu", "carol": "carol@egi.eu"}
        for name in subjects:
            (self.folder / f"pgp/{name}.asc").write_bytes(people[name].gpg("--export", "--armor"))
        self.set(
            service_zone="invalid",
            endpoint_names=[{"name": "vault.invalid"}],
            endpoint_failover_dyndns_url="",
            vault_config_issuer="https://checkin.invalid",
            vault_config_operators=[{"name": name, "subject": subject} for name, subject in subjects.items()],
            vault_config_client_ids=[CLIENT],
            vault_config_operator_client_ids=[CLIENT],
            vault_config_web_client_id=WEB_CLIENT,
            vault_config_web_client_secret=Encrypted(VaultLib().encrypt("correct horse", VaultSecret(b"lost")).decode()),
        )

    def set(self, **variables):
        self.variables |= variables
        self.file.write_text(yaml.safe_dump(self.variables))

    def run(self, script, code=0, **variables):
        environment = {
            "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
            "HOME": str(self.folder.parent),
            "LANG": "C.UTF-8",
            "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"),
            "ANSIBLE_SSH_EXECUTABLE": "false",
        }
        command = ["bash", "-eo", "pipefail", "-c", f"exec 2>&1; {script}"]
        result = subprocess.run(
            command, cwd=self.folder, env=environment | variables, capture_output=True, text=True, check=False
        )
        assert result.returncode == code, result.stdout
        return " ".join(result.stdout.split())


class Clone(Repository):
    """An operator's clone. `login` returns the environment variables of their login."""

    login = dict

    def play(self, playbook, code=0):
        return self.run(f"ansible-playbook -i inventory egi.secrets.{playbook}", code, **self.login())

    def check(self, options="", code=0, *, login=True):
        """Run only the check, twice, as the parts of site.yml do."""
        tasks = [{"egi.secrets.applied_inventory": {"state": state}} for state in ("checked", "recorded")]
        play = {"hosts": "vault[0]", "gather_facts": False, "tasks": tasks}
        (self.folder.parent / "play.yml").write_text(json.dumps([play]))
        return self.run(f"ansible-playbook ../play.yml {options}", code, **(self.login() if login else {}))

    def remove_carol(self):
        self.set(vault_config_operators=self.variables["vault_config_operators"][:2])

    def pull(self):
        self.run(Page("docs/playbooks.md").section("Checkouts").block("git pull"))


def two_clones(folder, people, variables):
    alice = Clone(folder / "alice", people)
    alice.set(**NO_HOSTS, **variables)
    for name in [name for name in variables if name.endswith("_ca_file")]:  # a run names the files outside the repository
        shutil.copy(variables[name], alice.folder / f"tls/{name}.crt")
        alice.set(**{name: f"{{{{ vault_files_dir }}}}/tls/{name}.crt"})
    assert VARIABLE not in alice.variables, "these tests are about the default"
    git(alice.folder, "init")
    commit(alice.folder)
    git(folder, "clone", "alice", "bob")
    bob = copy.deepcopy(alice)
    bob.folder, bob.file = folder / "bob", folder / "bob/inventory/group_vars/all.yml"
    return alice, bob


@pytest.fixture(scope="module")
def service(tmp_path_factory):
    with running(tmp_path_factory.mktemp("checkouts")) as service:
        yield service


@pytest.fixture
def clones(service, tmp_path, people):
    """Alice and Bob at the same commit. Both are operators, as is Carol, and there is no record."""
    variables = {name: value for name, value in service.variables.items() if name != "vault_config_operators"}
    variables["vault_config_vos"] = json.loads(json.dumps(service.declared["vos"]))
    alice, bob = two_clones(tmp_path, people, variables)
    alice.login = lambda: {"OIDC_ACCESS_TOKEN": service.checkin.token(OPERATOR)}
    bob.login = lambda: {"OIDC_ACCESS_TOKEN": service.checkin.token("bob@egi.eu")}
    root = service.server.client()
    for path in ("auth/jwt/role/operator", "auth/jwt/role/configurator"):
        claims = root.read(path)["bound_claims"] | {"sub": [OPERATOR, "bob@egi.eu", "carol@egi.eu"]}
        root.write(path, {"role_type": "jwt", "bound_claims": claims})
    for name in ("inventory", "operators", "run"):
        root.delete(f"operations/metadata/lock/{name}")
    return alice, bob


def carol_is_an_operator(service):
    return "carol@egi.eu" in service.server.client().read("auth/jwt/role/operator")["bound_claims"]["sub"]


@pytest.fixture
def new_key():
    home = PgpHome.create()
    try:
        home.make_key("carol", algorithm="ed25519", encryption="cv25519")
        yield home
    finally:
        home.destroy()
