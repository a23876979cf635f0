"""Verifies what docs/upgrading.md says about controllers older than 1.1.0, which cannot detect a newer service."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from tests.integration.plugins import REPOSITORY
from tests.integration.test_access import OPERATOR, VO, running

pytestmark = pytest.mark.long

RELEASE = "b4b323e9"
PLAY = """
- hosts: vault[0]
  gather_facts: false
  tasks:
    - {import_role: {name: egi.secrets.vault_config}, when: false}  # for its variables; its tasks need SSH
    - egi.secrets.configure:
        login_role: configurator
        declared: "{{ __vault_config_declared }}"
        policy_dir: "{{ playbook_dir }}/ansible_collections/egi/secrets/files/policies"
"""


def configure_with_the_old_release(service, folder):
    old = folder / "ansible_collections/egi/secrets"
    old.mkdir(parents=True)
    archive = subprocess.run(["git", "archive", RELEASE], cwd=REPOSITORY, capture_output=True, check=True).stdout
    subprocess.run(["tar", "--extract", "--exclude=collections"], input=archive, cwd=old, check=True)
    (folder / "play.yml").write_text(PLAY)
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYTHONPATH"))}
    environment |= {"ANSIBLE_COLLECTIONS_PATH": str(folder), "OIDC_ACCESS_TOKEN": service.checkin.token(OPERATOR)}
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", old / "inventories/lab", "play.yml"]
    variables = service.variables | {"lab_state_dir": str(folder)}
    subprocess.run([*command, "-e", json.dumps(variables)], cwd=folder, env=environment, check=True)


def test_this_release_recreates_objects_that_an_older_controller_has_removed(tmp_path):
    with running(tmp_path) as service:
        secret = f"secrets/vos/{VO}/kept"
        service.server.client(service.persona("ada-vo")).write(secret, {"a": "1"})

        configure_with_the_old_release(service, tmp_path / "old")

        with pytest.raises(RefusedError, match="azp"):
            service.persona("ada-portal")
        with pytest.raises(RefusedError, match="403"):
            service.server.client(service.persona("operator")).write("operations/data/bookings/all", {"data": {}})
        assert "egi-secrets-budgets" not in service.server.client().names("sys/policies/acl")

        service.server.run(service.declared, jwt=service.checkin.token(OPERATOR)).succeeded()

        assert not service.server.run(service.declared, check_mode=True).succeeded()["changed"]
        assert service.persona("ada-portal")
        assert service.server.client(service.persona("ada-vo")).read(secret) == {"a": "1"}
