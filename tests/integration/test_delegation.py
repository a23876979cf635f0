"""A delegated task connects to its target. A mock ssh prints its destination."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.paths import ROOT

# Ansible's last two arguments are the host and the command.
SSH = '#!/bin/bash\necho "connected to ${*: -2:1}."\n'
DERIVED = "{{ [vault_node_id, site_name, vault_api_address, vault_server_tls_key_file | basename] | join(',') }}"


@pytest.fixture
def example(tmp_path):
    shutil.copytree(ROOT / "example", tmp_path / "service")
    return tmp_path / "service/inventory"


def delegated(tmp_path, inventory, *options, source="vault-iisas", target="vault-ifca", before=()):
    """Return the host to which a task of `source` is sent when it is delegated to `target`."""
    (tmp_path / "ssh").write_text(SSH)
    (tmp_path / "ssh").chmod(0o755)
    task = {"raw": "true", "delegate_to": target}
    (tmp_path / "play.json").write_text(json.dumps([{"hosts": source, "gather_facts": False, "tasks": [*before, task]}]))
    result = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-v", "-i", inventory, *options, tmp_path / "play.json"],
        env=os.environ | {"ANSIBLE_SSH_EXECUTABLE": str(tmp_path / "ssh"), "ANSIBLE_STDOUT_CALLBACK": "default"},
        cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout.partition("connected to ")[2].split()[0].removesuffix(".")


@pytest.mark.parametrize(("name", "zone"), [("production", "services.fedcloud.eu"), ("lab", "lab.test")])
def test_delegation_reaches_the_target_with_our_inventories(tmp_path, name, zone):
    assert delegated(tmp_path, ROOT / "inventories" / name) == f"vault-ifca.{zone}"


def test_delegated_task_derives_variables_from_the_target_host(tmp_path, example):
    (example / "group_vars/vault.yml").write_text(json.dumps({"ansible_host": DERIVED}))

    assert delegated(tmp_path, example) == "vault-ifca,ifca,https://vault-ifca.example.org:8200,vault-ifca.key"


@pytest.mark.parametrize("file", ["a.yml", "z.yml"])  # before and after defaults.yml
def test_delegation_distinguishes_hosts_whose_names_have_the_same_prefix(tmp_path, example, file):
    (example / file).write_text("spare: {hosts: {vault.one.test: , vault.two.test: }}")

    assert delegated(tmp_path, example, source="vault.one.test", target="vault.two.test") == "vault.two.test"


def test_our_roles_delegate_correctly_if_ansible_host_uses_inventory_hostname(tmp_path, example):
    """Inventories copied from early versions of the production inventory define ansible_host this way."""
    (example / "group_vars/vault.yml").write_text('ansible_host: "{{ inventory_hostname }}.{{ service_zone }}"')
    resolve = {"import_role": {"name": "egi.secrets.delegation"}, "vars": {"delegation_targets": ["vault-ifca"]}}

    assert delegated(tmp_path, example, before=[resolve]) == "vault-ifca.example.org"
