"""Which releases stay on a node after an upgrade."""

import json
import subprocess
import sys
from pathlib import Path

import yaml

from testkit.paths import ROOT


def test_cleanup_keeps_the_running_release_and_its_predecessor(tmp_path):
    installed = ["2.10.0", "2.11.0", "2.11.9", "2.7.2", "2.9.1"]  # 2.11.9 was rolled back
    hosts = {}
    for host, running in {"upgraded": "2.11.0", "behind": "2.7.2"}.items():
        for version in installed:
            (tmp_path / host / version).mkdir(parents=True)
            (tmp_path / host / version / "bao").touch()
        hosts[host] = {"vault_server_state": {"versions": {"installed": installed, "running": running, "current": running}}}
    tasks = yaml.safe_load((ROOT / "roles/rolling_restart/tasks/verify.yml").read_text())
    (task,) = (task for task in tasks if task["name"] == "Remove all but two releases")
    variables = {
        "__rolling_restart_profile": {"paths": {"install_dir": f"{tmp_path}/{{{{ inventory_hostname }}}}"}},
        "vault_version": "2.11.0",
    }
    variables |= {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    (tmp_path / "hosts.yml").write_text(json.dumps({"vault": {"hosts": hosts}}))
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": [task]}]))
    ansible = Path(sys.executable).with_name("ansible-playbook")

    subprocess.run([ansible, "-i", tmp_path / "hosts.yml", "-e", json.dumps(variables), tmp_path / "play.yml"], check=True)

    left = {host: sorted(path.name for path in (tmp_path / host).iterdir()) for host in hosts}
    assert left == {"upgraded": ["2.10.0", "2.11.0"], "behind": installed}
