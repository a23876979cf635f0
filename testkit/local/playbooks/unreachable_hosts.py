"""Runs playbooks on a cluster whose first member is down."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.local.servers import free_ports
from testkit.paths import ROOT
from testkit.system_programs import need


@pytest.fixture
def play(tmp_path):
    """Runs a playbook, and returns its exit code and its output."""
    need("ssh")
    down = {"ansible_host": "127.0.0.1", "ansible_port": free_ports(1)[0], "ansible_connection": "ssh"}
    variables = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}
    variables |= {"service_zone": "test", "vault_connect_address": "127.0.0.1", "vault_api_port": free_ports(1)[0]}
    variables |= {"endpoint_names": [], "vault_version": "2.7.2", "ansible_remote_tmp": str(tmp_path / "remote")}
    groups = {"vault": {"one": down, "two": {}, "three": {}}, "dyndns": {"names": down}, "spare": {"lost": down}}
    (tmp_path / "inventory").mkdir()
    inventory = {"all": {"vars": variables}} | {name: {"hosts": hosts} for name, hosts in groups.items()}
    (tmp_path / "inventory/hosts.yml").write_text(json.dumps(inventory))
    (tmp_path / "inventory/defaults.yml").write_text("plugin: egi.secrets.defaults\n")
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {"ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"), "HOME": str(tmp_path)}

    def run(*arguments):
        command = [Path(sys.executable).with_name("ansible-playbook"), "-i", "inventory", *arguments]
        result = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
        return result.returncode, " ".join((result.stdout + result.stderr).split())

    return run


END_RUN = {"egi.secrets.end_run": {}, "run_once": True}


def reachability_step(name):
    return {"import_role": {"name": "egi.secrets.reachability", "tasks_from": name}}
