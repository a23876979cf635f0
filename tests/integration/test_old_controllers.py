"""Real controllers that are too old, from PyPI. No host is contacted, because the inventory has an invalid value."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.paths import ROOT
from testkit.system_programs import need_packages

pytestmark = pytest.mark.long


HOSTS = "vault: {hosts: {one: {ansible_host: 127.0.0.1, vault_server_ui: flase}}}\n"
UNSUPPORTED = "[WARNING]: Collection egi.secrets does not support Ansible version"  # Ansible's own, from meta/runtime.yml
VULNERABLE = "ansible-core 2.22.0 has the vulnerability"


@pytest.fixture
def with_python_3_11():
    return need_packages("controller-2.19") / "bin/ansible-playbook"


@pytest.fixture
def with_2_22_0():
    return need_packages("controller-2.22.0") / "bin/ansible-playbook"


def run(command, folder, playbook, *, with_plugin=True):
    """Return the exit code and the lines of output, with the example's ansible.cfg."""
    (folder / "inventory").mkdir(exist_ok=True)
    (folder / "inventory/hosts.yml").write_text(HOSTS)
    if with_plugin:
        (folder / "inventory/defaults.yml").write_text("plugin: egi.secrets.defaults\n")
    (folder / "ansible.cfg").write_text((ROOT / "example/ansible.cfg").read_text())
    collections = f"{ROOT / 'collections'}:{':'.join(map(str, Path(sys.prefix).glob('lib/*/site-packages')))}"
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYTHON"))}
    environment |= {"ANSIBLE_COLLECTIONS_PATH": collections, "HOME": str(folder)}
    result = subprocess.run([command, playbook], cwd=folder, env=environment, capture_output=True, text=True, check=False)
    return result.returncode, [line for line in (result.stdout + result.stderr).splitlines() if line]


@pytest.mark.parametrize("with_plugin", [True, False])
@pytest.mark.parametrize("playbook", ["site", "deploy.config", "operate.unseal", "operate.remove_part", "migrate.survey"])
def test_an_older_python_gets_one_refusal(with_python_3_11, tmp_path, playbook, with_plugin):
    code, lines = run(with_python_3_11, tmp_path, f"egi.secrets.{playbook}", with_plugin=with_plugin)

    (refusal,) = [line for line in lines if not line.startswith(UNSUPPORTED)]
    assert code == 1
    assert "needs Python 3.15 and ansible-core 2.22.1" in refusal
    assert "has Python 3.11 and ansible-core 2.19." in refusal


@pytest.mark.parametrize(("kind", "name"), [("module", "step_down"), ("filter", "web_redirect_uris")])
def test_an_older_python_shows_the_documentation_as_galaxy_needs(with_python_3_11, tmp_path, kind, name):
    environment = {"ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"), "HOME": str(tmp_path), "LANG": "C.UTF-8"}

    def ansible_doc(*arguments):
        command = [with_python_3_11.with_name("ansible-doc"), "--type", kind, "--json", *arguments]
        return json.loads(subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, check=True).stdout)

    assert ansible_doc(*ansible_doc("--list", "egi.secrets"))[f"egi.secrets.{name}"]["doc"]["options"]


@pytest.mark.parametrize(
    ("playbook", "warns"),
    [("site", False), ("deploy.verify", False), ("operate.apply_config", True), ("operate.unseal", True)],
)
def test_an_unpatched_ansible_stops_only_a_deployment(with_2_22_0, tmp_path, playbook, warns):
    _, lines = run(with_2_22_0, tmp_path, f"egi.secrets.{playbook}")

    (line,) = [line for line in lines if VULNERABLE in line]
    assert line.startswith("[WARNING]") == warns
    assert "pip install --upgrade 'ansible-core>=2.22.1'" in line
