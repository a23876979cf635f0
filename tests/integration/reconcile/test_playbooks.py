"""The playbooks that apply the configuration, while SSH does not reach the active node."""

import json
import sys

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from testkit.local.checkouts import Repository
from testkit.local.configured import OPERATOR
from testkit.local.personas import running
from testkit.messages import Mentions

pytestmark = pytest.mark.long


@pytest.mark.parametrize(("playbook", "code"), [("deploy.config", 4), ("operate.apply_config", 2)])
def test_after_a_failed_backup_the_run_revokes_keeps_the_secrets_and_fails(tmp_path, people, playbook, code):
    repository = Repository(tmp_path / "my-secrets", people)
    local = {"ansible_connection": "local", "ansible_become": False, "ansible_python_interpreter": sys.executable}
    (repository.folder / "inventory/host_vars").mkdir(exist_ok=True)
    (repository.folder / "inventory/host_vars/vault-infn.yml").write_text(json.dumps(local))  # it has no server
    ssh = tmp_path / "ssh"
    ssh.write_text("#!/bin/sh\nexit 255\n")
    ssh.chmod(0o755)
    with running(tmp_path) as service:
        *others, removed = json.loads(json.dumps(service.declared["vos"]))
        root, name = service.server.client(), removed["name"]
        root.write(f"secrets/vos/{name}/a", {"a": "1"})
        root.write("sys/mounts/archive", {"type": "kv"})
        repository.set(
            **{key: value for key, value in service.variables.items() if not key.endswith("_operators")},
            vault_config_vos=others,
            vault_config_mounts=[{"path": "archive", "type": "kv-v2"}],
            vault_config_remove=[f"vo:{name}", "mount:gone-already"],
        )

        command = f"ansible-playbook -i inventory egi.secrets.{playbook}"
        variables = {"OIDC_ACCESS_TOKEN": service.checkin.token(OPERATOR), "ANSIBLE_SSH_EXECUTABLE": str(ssh)}

        output = repository.run(command, code, **variables)

        end = output.partition("no verified backup has it yet")[2]  # the backup after the revocation is still attempted
        assert end == Mentions(f"vo:{name}, mount:archive were not deleted or converted", "-e new_backup=false"), output
        assert (root.read(f"auth/jwt/role/{name}"), root.read(f"secrets/vos/{name}/a")) == (None, {"a": "1"})
        assert not root.read("sys/mounts")["archive/"]["options"]
        assert output.count("## Logins, policies and VOs: ") == 1, output  # both playbooks show their changes as a plan does
        assert f"`role:jwt/{name}`" in output.partition("- Removed: ")[2].partition("\n")[0], output

        output = repository.run(f"{command} -e new_backup=false", 4 if code == 4 else 0, **variables)

        assert "mount:archive is converted to KV version 2, which cannot be undone" in output
        assert root.read(f"secrets/vos/{name}/a") is None


def test_an_undeclared_auth_method_fails_a_run_and_is_only_reported_by_a_plan(tmp_path, people):
    repository = Repository(tmp_path / "my-secrets", people)
    with running(tmp_path) as service:
        methods = [*service.declared["auth"], {"path": "people", "type": "userpass"}]
        service.server.run(service.declared | {"auth": methods}).succeeded()
        repository.set(
            **{key: value for key, value in service.variables.items() if not key.endswith("_operators")},
            vault_config_vos=json.loads(json.dumps(service.declared["vos"])),
        )

        for playbook, code in (("plan_config", 0), ("apply_config --check", 0), ("apply_config", 2)):
            command = f"ansible-playbook -i inventory egi.secrets.operate.{playbook}"
            output = repository.run(command, code, OIDC_ACCESS_TOKEN=service.checkin.token(OPERATOR))
            assert output.count("auth:people is not declared") == 1, output


def test_a_plan_that_would_hide_a_name_fails_unless_it_is_written_to_a_file(tmp_path, people):
    repository = Repository(tmp_path / "my-secrets", people)
    (repository.folder / "sudo").write_text("newcomer")
    (repository.folder / "password").write_text("made for the test")
    encrypted = VaultLib().encrypt("vault_cluster_threshold: 2", VaultSecret(b"made for the test"))
    (repository.folder / "encrypted.yml").write_bytes(encrypted)
    with running(tmp_path) as service:
        repository.set(**{key: value for key, value in service.variables.items() if not key.endswith("_operators")})
        repository.set(vault_config_vos=json.loads(json.dumps(service.declared["vos"])))
        repository.variables["vault_config_operators"][2]["subject"] = "newcomer2@egi.eu"
        repository.set()

        def plan(options, code):
            command = f"ansible-playbook -i inventory egi.secrets.operate.plan_config {options}"
            return repository.run(command, code, OIDC_ACCESS_TOKEN=service.checkin.token(OPERATOR))

        for cause in ("-e @encrypted.yml --vault-password-file password", "--become-password-file sudo"):
            output = plan(cause, 2)
            assert output == Mentions("encrypted as a whole", "every name", "sudo password", "-e plan_file=")
            assert "becomes an operator" not in output

        assert plan("--become-password-file sudo -e plan_file=plan.md", 0).count("A part of the output is hidden") == 1
        assert "newcomer2@egi.eu" in (repository.folder / "plan.md").read_text()
