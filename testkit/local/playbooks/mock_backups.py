"""Runs a playbook on hosts whose backup commands are mocks."""

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

from testkit.paths import ROOT

KEYS = {"alice": "key of alice", "bob": "key of bob"}


def play_with_mock_backups(directory: Path, hosts: dict[str, dict[str, Any]], *arguments: str | Path) -> tuple[int, str]:
    """Return the exit code and the output of a playbook. A host without the variable `report` has no backups."""
    commands = {"runuser": "", "date": "echo 100", "ssh": "exit 255", "secrets-backup": 'cat "$HOST_FILES/report"'}
    commands["systemctl"] = 'touch "$HOST_FILES/started"'
    for host in hosts:
        commands[f"python-{host}"] = f'HOST_FILES={directory / host} PATH={directory}:$PATH exec {sys.executable} "$@"'
    for command, script in commands.items():
        (directory / command).write_text(f"#!/bin/sh\n{script}\n")
        (directory / command).chmod(0o755)
    for name, key in KEYS.items():
        (directory / f"{name}.asc").write_text(f"{key}\n")
    for host, variables in hosts.items():
        if "report" in variables:
            empty, keys = {"host": host, "now": 100, "backups": [], "sent": {}}, variables.get("deployed_keys", KEYS)
            settings = {"operator_names": list(keys), "operators": list(keys.values())}
            (directory / host).mkdir()
            (directory / host / "report").write_text(json.dumps(empty | variables["report"]))
            (directory / host / "settings.json").write_text(json.dumps(settings))
    local = {
        "ansible_connection": "local",
        "ansible_python_interpreter": "{{ inventory_dir }}/python-{{ inventory_hostname }}",
        "ansible_become": False,
        "vault_cluster_operators": [{"name": name, "pgp_key_file": f"{directory}/{name}.asc"} for name in KEYS],
    }
    groups = {"vault": {"hosts": hosts}, "user_dns": {"hosts": {"names": {}}}, "all": {"vars": local}}
    (directory / "hosts.yml").write_text(json.dumps(groups))
    paths = json.dumps({"__backup_config_dir": "{{ inventory_dir }}/{{ inventory_hostname }}"})
    result = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", directory / "hosts.yml", "-e", paths, *arguments],
        env=os.environ | {"ANSIBLE_STDOUT_CALLBACK": "egi.secrets.brief"},
        cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False,
    )  # fmt: skip
    print(result.stdout, result.stderr)
    return result.returncode, " ".join(result.stdout.split())
