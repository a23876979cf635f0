"""The backups that a playbook takes before and after a change. In place of the backup job, a script saves a snapshot."""

import json
import sys

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.products import product_profile
from testkit.local.checkouts import Repository
from testkit.local.configured import OPERATOR
from testkit.local.personas import running
from testkit.local.reconcile.declarations import JOB, role
from testkit.local.servers import server_binary
from testkit.messages import Mentions
from testkit.waiting import wait_for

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


def prepare(folder, people, service, playbook):
    """Return the operator's repository, the folder of the only node that is up, and a function that runs the playbook."""
    repository, host = Repository(folder / "my-secrets", people), folder / "host"
    (repository.folder / "inventory/host_vars").mkdir(exist_ok=True)
    (repository.folder / "inventory/host_vars/vault-infn.yml").write_text(json.dumps(install_host(host, service)))
    repository.set(
        **{key: value for key, value in service.variables.items() if not key.endswith("_operators")},
        vault_config_vos=json.loads(json.dumps(service.declared["vos"])),
    )

    def play(code, options=""):
        command = f"ansible-playbook -i inventory egi.secrets.{playbook} -e __backup_config_dir={host} {options}"
        token = service.checkin.token(OPERATOR)
        return repository.run(command, code, OIDC_ACCESS_TOKEN=token, ANSIBLE_SSH_EXECUTABLE=f"{host}/ssh")

    return repository, host, play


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
    with running(tmp_path) as service:
        repository, host, play = prepare(tmp_path, people, service, playbook)
        play(code, "-e new_backup=false")  # so that the next run revokes nothing
        repository.set(**(MOUNT if mount == "transit" else TEAM))
        root = service.server.client()

        assert "new.backup has this change" in play(code)

        (key,) = root.names(f"{mount}/keys")
        ciphertext = root.write(f"{mount}/encrypt/{key}", {"plaintext": "c2VjcmV0"})["data"]["ciphertext"]
        root.delete(f"sys/mounts/{mount}")
        repository.run(f"{host}/bao operator raft snapshot restore {host}/snapshot")
        wait_for(lambda: service.server.is_active(root) and f"{mount}/" in root.read("sys/mounts"), 60)
        assert root.write(f"{mount}/decrypt/{key}", {"ciphertext": ciphertext})["data"]["plaintext"] == "c2VjcmV0"


@pytest.mark.parametrize(("playbook", "code"), [("deploy.config", 4), ("operate.apply_config", 0)])
def test_a_backup_is_owed_until_a_run_has_taken_or_declined_it(tmp_path, people, playbook, code):
    with running(tmp_path) as service:
        repository, host, play = prepare(tmp_path, people, service, playbook)
        root, record = service.server.client(), "operations/data/ledger/backup-owed"
        root.write(record, {"data": {"pending": True}})
        repository.set(vault_config_roles=[role("approle", "leaked")])
        play(code, "-e new_backup=false")
        assert (root.read(record), (host / "snapshot").exists()) == (None, False)

        (host / "settings.json").rename(host / "away")  # so that no backup can be taken
        repository.set(vault_config_roles=[role("jwt", "refused", **JOB, token_period="900h")])
        assert play(code or 2) == Mentions("The server refused 1 of the changes", "no verified backup has it yet")

        repository.set(vault_config_roles=[])
        (host / "away").rename(host / "settings.json")
        assert play(code) == Mentions(
            "An earlier run has changed access", "also skips the backup before", "new.backup has this"
        )
        assert (root.read(record), (host / "snapshot").exists()) == (None, True)


@pytest.mark.parametrize(("playbook", "code"), [("deploy.config", 4), ("operate.apply_config", 0)])
def test_the_backup_is_taken_although_the_step_for_teams_fails(tmp_path, people, playbook, code):
    with running(tmp_path) as service:
        repository, host, play = prepare(tmp_path, people, service, playbook)
        root = service.server.client()
        repository.set(**TEAM)
        play(code, "-e new_backup=false")
        root.write("team_keys/keys/infra.backups/config", {"exportable": True})
        repository.set(team_secrets_teams=[TEAM["team_secrets_teams"][0] | {"signing_keys": [{"name": "releases"}]}])

        assert play(code or 2) == Mentions("can be exported", "new.backup has this change")
        assert ((host / "snapshot").exists(), root.read("operations/data/ledger/backup-owed")) == (True, None)


@pytest.mark.parametrize(("playbook", "code"), [("deploy.config", 4), ("operate.apply_config", 0)])
def test_after_a_restore_keys_are_generated_only_with_the_option(tmp_path, people, playbook, code):
    with running(tmp_path) as service:
        repository, host, play = prepare(tmp_path, people, service, playbook)
        root, mark, profile = service.server.client(), host / "after-restore", product_profile("openbao")
        profile["paths"] = {**profile["paths"], "config_dir": str(host)}
        (tmp_path / "profile.json").write_text(json.dumps({"__vault_config_profile": profile, "new_backup": False}))
        options = f"-e @{tmp_path}/profile.json"
        mark.touch()
        repository.set(**MOUNT, **TEAM, vault_config_roles=[role("approle", "new")])

        output = play(code or 2, options)

        assert output == Mentions(
            "key:transit/keys/app is not in", "key:team_keys/keys/infra.backups is not", "generate_keys"
        )
        assert (root.names("transit/keys"), root.names("team_keys/keys"), mark.exists()) == ([], [], True)
        assert root.read("auth/approle/role/new")

        output = play(code, f"{options} -e generate_keys=true")

        assert output == Mentions("key:transit/keys/app is generated", "The key infra.backups was created")
        assert (root.names("transit/keys"), root.names("team_keys/keys"), mark.exists()) == (
            ["app"],
            ["infra.backups"],
            False,
        )


def test_a_plan_names_each_key_that_the_run_generates(tmp_path, people):
    with running(tmp_path) as service:
        repository, _, play = prepare(tmp_path, people, service, "operate.apply_config")
        repository.set(**MOUNT, **TEAM)

        assert play(0, "--check") == Mentions("key:transit/keys/app is generated", "key:team_keys/keys/infra.backups is gen")


def test_only_a_run_that_destroys_secrets_reads_twice_and_takes_a_backup_first(tmp_path, people):
    with running(tmp_path) as service:
        repository, _, play = prepare(tmp_path, people, service, "operate.apply_config")
        log = tmp_path / "logs/audit.log"

        def keep(versions, options=""):
            """Return the output of a run, and how often it has read the role of users."""
            archive = {"path": "archive", "type": "kv-v2", "objects": {"config": {"max_versions": versions}}}
            repository.set(vault_config_mounts=[archive])
            before = len(log.read_text().splitlines())
            output = play(0, options)
            entries = map(json.loads, log.read_text().splitlines()[before:])
            paths = [each["request"]["path"] for each in entries if each["type"] == "request"]
            return output, paths.count("auth/jwt/role/personal")

        keep(20, "-e new_backup=false")
        assert keep(20)[1] == 1

        output, _ = keep(2)

        assert output == Mentions("new.backup has the secrets of object:archive/config", "lowers max_versions")
        assert service.server.client().read("archive/config")["max_versions"] == 2
