"""The manual's commands for orchestrators and Terraform get a secret from a real server."""

import sys

import pytest

from testkit.local.delivery import ADA, PASSWORD, Vm, orchestrator_login, service
from testkit.local.recipes.shells import environment, output_of, run
from testkit.manual import Page, typed
from testkit.paths import ROOT
from testkit.system_programs import need

__all__ = ["service"]  # fixture

SECRET = {"secrets/vos/vo.access.egi.eu/im/db": "secrets/vos/vo.one/im/app"}
CREATE = typed(
    Page("docs/vm-secrets.md").section("Orchestrators").block("set -a", SECRET | {"/etc/secrets-login": "./secrets-login"})
)


@pytest.fixture
def variables(service, tmp_path, each_shell):
    server, program = service.cluster.servers[0], f'exec {sys.executable} {ROOT}/files/delivery/secrets-for-vm "$@"'
    address = {"VAULT_ADDR": f"https://localhost:{server.port}", "VAULT_CACERT": str(server.ca_file)}
    return (
        environment(tmp_path, **{"secrets-for-vm": program}) | address | {"SSL_CERT_FILE": str(server.ca_file)} | each_shell
    )


def test_an_orchestrator_creates_user_data_and_waits_until_it_is_opened(service, variables, tmp_path, monkeypatch):
    login = orchestrator_login(service, "im")
    (tmp_path / "secrets-login").write_text("".join(f"{name}={value}\n" for name, value in login.items()))
    monkeypatch.setenv("SSL_CERT_FILE", variables["SSL_CERT_FILE"])

    assert output_of(f'{CREATE}echo "$VAULT_SECRET_ID"', tmp_path, variables) == "\n", "the shell does not keep the login"

    assert (tmp_path / "user-data").read_text().startswith("#cloud-config\n"), "for the Infrastructure Manager"
    vm = Vm(tmp_path / "vm", (tmp_path / "user-data").read_text())
    assert (vm.start()[0], vm.secrets) == (0, {"app/key": PASSWORD})
    assert output_of(typed(Page("docs/vm-secrets.md").block("--wait")), tmp_path, variables) == "app: opened\n"


def test_no_other_login_is_used_if_that_of_the_orchestrator_is_missing(service, variables, tmp_path):
    result = run(CREATE, tmp_path, variables | {"VAULT_TOKEN": service.root})

    assert (result.returncode != 0, (tmp_path / "user-data").exists()) == (True, False)


@pytest.mark.long
def test_terraform_reads_a_secret_with_a_users_token(service, variables, tmp_path):
    """With dev_overrides, OpenTofu uses the installed provider, and contacts no registry."""
    provider = next(need("tofu").parents[1].rglob("terraform-provider-vault_v*"))
    (tmp_path / ".tofurc").write_text(
        f'provider_installation {{\n  dev_overrides {{\n    "hashicorp/vault" = "{provider.parent}"\n  }}\n}}\n'
    )
    example = Page("docs/other-tools.md").block("skip_child_token", {"vos/vo.access.egi.eu/ci/db": f"users/{ADA}/app/db"})
    shown = 'output "password" {\n  value = nonsensitive(data.vault_kv_secret.db.data.password)\n}\n'
    login = service.client("none").write("auth/jwt/login", {"jwt": service.provider.token(ADA)})["auth"]
    plan, user = f"{need('tofu')} plan -no-color", variables | {"VAULT_TOKEN": login["client_token"]}

    (tmp_path / "main.tf").write_text(example + shown)
    assert PASSWORD in output_of(plan, tmp_path, user)

    (tmp_path / "main.tf").write_text(example.replace("skip_child_token = true", "") + shown)
    assert "failed to create limited child token" in run(plan, tmp_path, user).stderr
