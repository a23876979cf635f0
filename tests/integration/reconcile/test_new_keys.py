"""A playbook that generates a key takes a backup. In place of the backup job, a script saves a snapshot of the server."""

import json
import sys

import pytest

from tests.integration.reconcile.test_pull_request import Repository
from tests.integration.servers import server_binary, wait_for
from tests.integration.test_access import OPERATOR, running

pytestmark = pytest.mark.long

MOUNT = {"vault_config_mounts": [{"path": "transit", "type": "transit", "objects": {"keys/app": {}}}]}
MEMBERS = [{"name": name, "subject": f"{name}@egi.eu"} for name in ("ada", "ben", "cleo")]
TEAM = {"team_secrets_teams": [{"name": "infra", "members": MEMBERS, "backup_keys": [{"name": "backups"}]}]}


def install_host(folder, service):
    """Create the commands of a node, and `bao` with the root token. Return the variables of that host."""
    backup = {"name": "new.backup", "verified": True, "taken": 4e9, "received": 4e9, "problem": ""}
    server = f"VAULT_ADDR={service.environment['VAULT_ADDR']} VAULT_CACERT={service.server.cluster.ca_file}"
    commands = {
        "python": f'PATH={folder}:$PATH exec {sys.executable} "$@"',
        "ssh": "exit 255",
        "runuser": "",
        "bao": f'{server} VAULT_TOKEN={service.server.root} exec {server_binary()} "$@"',
        "systemctl": f'[ "$*" != "start secrets-backup" ] || bao operator raft snapshot save {folder}/snapshot',
        "secrets-backup": f"echo '{json.dumps({'host': 'vault-infn', 'now': 4e9, 'sent': {}, 'backups': [backup]})}'",
    }
    folder.mkdir()
    for name, script in commands.items():
        (folder / name).write_text(f"#!/bin/sh\n{script}\n")
        (folder / name).chmod(0o700)
    (folder / "settings.json").write_text(json.dumps({"operators": [], "operator_names": []}))
    return {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": f"{folder}/python"}


@pytest.mark.parametrize(
    ("playbook", "mount"),
    [
        ("deploy.config", "transit"),  # site imports the same play
        ("operate.apply_config", "transit"),
        ("operate.apply_config", "team_keys"),
    ],
)
def test_the_backup_after_a_run_has_its_new_key(tmp_path, people, playbook, mount):
    code = 4 if playbook == "deploy.config" else 0  # the other two nodes are down
    repository, host = Repository(tmp_path / "my-secrets", people), tmp_path / "host"
    with running(tmp_path) as service:
        (repository.folder / "inventory/host_vars").mkdir(exist_ok=True)
        (repository.folder / "inventory/host_vars/vault-infn.yml").write_text(json.dumps(install_host(host, service)))
        repository.set(
            **{key: value for key, value in service.variables.items() if not key.endswith("_operators")},
            vault_config_vos=json.loads(json.dumps(service.declared["vos"])),
        )
        command = f"ansible-playbook -i inventory egi.secrets.{playbook} -e __backup_config_dir={host}"
        variables = {"OIDC_ACCESS_TOKEN": service.checkin.token(OPERATOR), "ANSIBLE_SSH_EXECUTABLE": f"{host}/ssh"}
        repository.run(f"{command} -e new_backup=false", code, **variables)  # so that the next run revokes nothing
        repository.set(**(MOUNT if mount == "transit" else TEAM))
        root = service.server.client()

        assert "new.backup has this change" in repository.run(command, code, **variables)

        (key,) = root.names(f"{mount}/keys")
        ciphertext = root.write(f"{mount}/encrypt/{key}", {"plaintext": "c2VjcmV0"})["data"]["ciphertext"]
        root.delete(f"sys/mounts/{mount}")
        repository.run(f"{host}/bao operator raft snapshot restore {host}/snapshot")
        wait_for(lambda: service.server.is_active(root) and f"{mount}/" in root.read("sys/mounts"), 60)
        assert root.write(f"{mount}/decrypt/{key}", {"ciphertext": ciphertext})["data"]["plaintext"] == "c2VjcmV0"
