"""The command `fedcloud` on a VM and its settings, rendered by Ansible and run by the shell."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from testkit.paths import ROOT

ROLE = ROOT / "roles/fedcloud_client"
ENDPOINT = "https://vault.test:8200"
CLIENT = """#!/bin/sh
echo "$@"
env
"""


@pytest.fixture
def command(tmp_path: Path) -> Path:
    """The command, with a Python that prints its arguments and environment."""
    client = tmp_path / "current/bin/python"
    client.parent.mkdir(parents=True)
    client.write_text(CLIENT)
    client.chmod(0o755)
    own = {
        **DataLoader().load_from_file(str(ROLE / "vars/main.yml"), trusted_as_template=True),
        "ansible_managed": "Ansible",
        "fedcloud_client_endpoint": ENDPOINT,
        "fedcloud_client_nodes": ["https://one.test:8200", "https://two.test:8200"],
        "fedcloud_client_settings": {"log_level": "WARNING"},
        "fedcloud_client_install_dir": str(tmp_path),
    }
    tasks = yaml.safe_load((ROLE / "tasks/main.yml").read_text())
    files = [file for task in tasks for file in task.get("egi.secrets.host_files", {}).get("files", ()) if "path" in file]
    settings = {
        own["__fedcloud_client_profile"]: (ROLE / "templates/profile.sh.j2").read_text(),
        **{file["path"]: file["content"] for file in files if file["path"].startswith("/etc/")},
    }
    script = (ROLE / "files/fedcloud").read_text()
    for path, text in settings.items():
        written = tmp_path / path.replace("/", "_")
        written.write_text(Templar(DataLoader(), variables=own).template(trust_as_template(text)))
        script = script.replace(path, str(written))
    (tmp_path / "fedcloud").write_text(script)
    (tmp_path / "fedcloud").chmod(0o755)
    return tmp_path / "fedcloud"


def called(command: Path, **environment: str) -> tuple[str, dict[str, str]]:
    """Return the arguments and the environment that Python is called with."""
    result = subprocess.run(
        [command], env={"PATH": os.environ["PATH"], **environment}, capture_output=True, text=True, check=True
    )
    arguments, *lines = result.stdout.splitlines()
    return arguments, dict(line.split("=", 1) for line in lines)


def test_wrapper_sets_the_service_url_and_fallback_nodes(command: Path) -> None:
    _, seen = called(command)
    assert seen["FEDCLOUD_VAULT_ENDPOINT"] == seen["VAULT_ADDR"] == ENDPOINT
    assert seen["EGI_SECRETS_NODES"] == f"{ENDPOINT}=https://one.test:8200,https://two.test:8200"


def test_python_ignores_the_working_directory_and_the_callers_path(command: Path) -> None:
    assert called(command, PYTHONPATH=":/own")[0].startswith("-I ")


def test_user_settings_take_precedence(command: Path) -> None:
    own = {
        "FEDCLOUD_VAULT_ENDPOINT": "https://other.test",
        "EGI_SECRETS_NODES": "",
        "FEDCLOUD_LOG_LEVEL": "DEBUG",
    }
    _, seen = called(command, **own)
    assert {name: seen[name] for name in own} == own


def test_the_role_installs_every_file_of_the_client() -> None:
    own = {"role_path": str(ROLE), "__fedcloud_client_packages": "/packages"}
    variables = DataLoader().load_from_file(str(ROLE / "vars/main.yml"), trusted_as_template=True) | own
    files = Templar(DataLoader(), variables=variables).template(variables["__fedcloud_client_files"])
    source = ROOT / "client"
    expected = {f"/packages/{path.relative_to(source)}" for path in source.rglob("*") if "__pycache__" not in path.parts}
    assert {file["path"] for file in files} == expected


def test_tokens_are_refused_as_settings(tmp_path: Path) -> None:
    """Each test host has one invalid setting: one of the four kinds of token, or a node URL without TLS."""
    settings = ("vault_token", "locker_token", "oidc_access_token", "mytoken")
    hosts = {name: {"fedcloud_client_settings": {name: "s.secret"}, "ansible_connection": "local"} for name in settings}
    hosts["plain"] = {"fedcloud_client_nodes": ["http://one.test:8200"], "ansible_connection": "local"}
    role = {"name": "fedcloud_client", "tasks_from": "preflight", "rolespec_validate": False}
    task = {"name": "Validate the settings", "ansible.builtin.import_role": role}
    (tmp_path / "play.json").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [task]}]))
    (tmp_path / "hosts.yml").write_text(json.dumps({"all": {"hosts": hosts}}))
    run = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", tmp_path / "hosts.yml", tmp_path / "play.json"],
        env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_ROLES_PATH": str(ROOT / "roles")},
        capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert run.returncode == 2, run.stdout + run.stderr
    text = " ".join(run.stdout.split())
    assert [name for name in settings if f"fedcloud_client_settings has {name}. Use names" not in text] == [], run.stdout
    assert "s.secret" not in run.stdout
    assert "It must be a list of https://name:port" in text
