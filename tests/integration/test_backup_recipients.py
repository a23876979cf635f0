"""The warning before a backup, such as that of a rekey, which a former PGP key can decrypt."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.integration.plugins import REPOSITORY

pytestmark = pytest.mark.long


@pytest.mark.parametrize("tasks", ["take", "after-revocation"])
@pytest.mark.parametrize(("key", "warnings"), [("old key", 0), ("new key", 1)])
def test_a_replaced_key_causes_one_warning(tmp_path, tasks, key, warnings):
    backup = {"name": "a", "verified": True, "taken": 4e9, "received": 4e9, "problem": ""}
    status = json.dumps({"host": "one", "now": 4e9, "sent": {}, "backups": [backup]})
    for name, script in {"runuser": "", "systemctl": "", "secrets-backup": f"echo '{status}'"}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    (tmp_path / "settings.json").write_text(json.dumps({"operators": ["old key"], "operator_names": ["jo"]}))
    (tmp_path / "jo.asc").write_text(f"{key}\n")
    (tmp_path / "hosts").write_text("[vault]\none ansible_connection=local\n")
    role = {"include_role": {"name": "egi.secrets.backup", "tasks_from": tasks}}
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": [role]}]))
    variables = {"ansible_become": False, "ansible_python_interpreter": sys.executable, "__backup_config_dir": str(tmp_path)}
    variables["vault_cluster_operators"] = [{"name": "jo", "pgp_key_file": str(tmp_path / "jo.asc")}]
    environment = {"PATH": f"{tmp_path}:{os.defpath}", "HOME": str(tmp_path), "LC_ALL": "C.UTF-8"}
    environment["ANSIBLE_COLLECTIONS_PATH"] = str(REPOSITORY / "collections")
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", "hosts", "-e", json.dumps(variables), "play.yml"]

    done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)

    output = " ".join((done.stdout + done.stderr).split())
    assert (done.returncode, output.count("can be decrypted with a PGP key of jo")) == (0, warnings), output
