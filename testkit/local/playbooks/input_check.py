"""Runs the check of a playbook's input, with an inventory whose host cannot be reached."""

import os
import subprocess
import sys
from pathlib import Path

from testkit.paths import ROOT

HOSTS = "vault: {hosts: {one: {ansible_host: 127.0.0.1, ansible_port: 1}}}\n"
HOSTS += "databases: {hosts: {other: {backup_interval: daily}}}\n"
PLAY = """
- hosts: vault
  gather_facts: false
  tasks:
    - egi.secrets.check_input: {options: {site: str, for: duration, why: str, before: time}}
      run_once: true
"""


def play_input_check(
    folder: Path, variables: str, *arguments: str, playbook: str = "play.yml", inventory: str = "inventory", **settings: str
) -> tuple[int, str]:
    (folder / "inventory/group_vars").mkdir(parents=True, exist_ok=True)
    (folder / "inventory/hosts.yml").write_text(HOSTS)
    (folder / "inventory/defaults.yml").write_text("plugin: egi.secrets.defaults\n")
    (folder / "inventory/group_vars/vault.yml").write_text(variables)
    (folder / "play.yml").write_text(PLAY)
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {"ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"), "HOME": str(folder)} | settings
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", inventory, playbook, *arguments]
    result = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True, check=False)
    return result.returncode, " ".join((result.stdout + result.stderr).split())
