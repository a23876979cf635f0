"""Deploy and operate the service with `vault_product: vault`."""

import hashlib
import json
import re
import ssl
import subprocess

import pytest
from cryptography import x509

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab
from testkit.paths import ROOT

BINARY = ROOT / ".cache/vault/bin/vault"
pytestmark = pytest.mark.skipif(not BINARY.exists(), reason=f"{BINARY} is missing: molecule/product/molecule.yml")


@pytest.fixture(scope="module")
def version() -> str:
    shown = subprocess.run([BINARY, "version"], capture_output=True, text=True, check=True).stdout
    return shown.split()[1].strip("v,")


@pytest.fixture(scope="module")
def product(version: str) -> tuple[str, str]:
    """Arguments of ansible-playbook that select the product."""
    variables = {
        "vault_product": "vault",
        "vault_version": version,
        "vault_server_source": "file",
        "vault_server_file": str(BINARY),
        "endpoint_failover_names": [],  # this scenario has no checkers and no DNS
        "vault_server_checksum": hashlib.sha256(BINARY.read_bytes()).hexdigest(),
    }
    return ("-e", json.dumps(variables))


@pytest.fixture(scope="module")
def homes(lab: Lab) -> tuple[str, str]:
    """Arguments of ansible-playbook with two operators' keyrings."""
    return ("-e", lab.with_keyrings())


@pytest.fixture(scope="module", autouse=True)
def service(lab: Lab, product: tuple[str, str]) -> None:
    """Deploy and configure the service."""
    lab.stand_up(*product)
    lab.play("deploy/config.yml", *product, jwt=Checkin(lab).token("alice"))


def test_the_first_configuration_is_audited(lab: Lab) -> None:
    leader = lab.active()
    assert "sys/policies/acl/configurator" in lab.ssh(leader, "cat /var/log/vault/audit.log")
    assert "auth/jwt/login" in lab.ssh(leader, "journalctl --no-pager SYSLOG_IDENTIFIER=vault-audit -o cat")


def test_a_second_run_changes_nothing(lab: Lab, product: tuple[str, str], jwt: str) -> None:
    assert lab.play("deploy/vault.yml", *product, jwt=jwt).recap("changed") == 0
    assert lab.play("deploy/config.yml", *product, jwt=jwt).recap("changed") == 0


def test_files_are_in_the_directories_of_vault(lab: Lab, version: str) -> None:
    for node in lab.nodes:
        running = lab.ssh(node, "readlink /proc/$(systemctl show --property MainPID --value vault)/exe").strip()
        assert running == f"/opt/vault/{version}/vault"
        assert lab.ssh(node, "ls -d /etc/openbao /opt/openbao /var/lib/openbao 2>/dev/null", check=False) == ""


def test_users_log_in_and_keep_secrets(lab: Lab) -> None:
    checkin = Checkin(lab)
    path = f"secrets/users/{checkin.people['ada']}/mine"
    login = lab.api("vault-infn", "POST", "auth/jwt/login", {"jwt": checkin.token("ada"), "role": "personal"}).body["auth"]
    token = str(login["client_token"])
    assert lab.api("vault-infn", "PUT", path, {"password": "correct horse"}, token=token).status == 204
    for node in lab.nodes:
        assert lab.api(node, "GET", path, token=token).body["data"] == {"password": "correct horse"}


def test_the_checkers_ping_is_answered_and_not_audited(lab: Lab) -> None:
    assert {lab.api(node, "GET", "sys/step-down").status for node in lab.nodes} == {405}
    assert '"sys/step-down"' not in lab.ssh(lab.active(), "cat /var/log/vault/audit.log")


def test_the_operator_policy_uses_vaults_rekey_and_rotate_paths(lab: Lab, product: tuple[str, str], jwt: str) -> None:
    leader = lab.active()
    login = lab.api(leader, "POST", "auth/jwt/login", {"jwt": jwt, "role": "operator"}).body["auth"]
    policy = lab.api(leader, "GET", "sys/policies/acl/operator", token=login["client_token"]).body["data"]["policy"]
    assert set(re.findall(r'path "(sys/(?:rekey|rotate)[^"]*)"', policy)) == {
        "sys/rekey/init",
        "sys/rekey/update",
        "sys/rekey/verify",
        "sys/rotate",
        "sys/rotate/config",
    }
    assert lab.play("operate/rotate_encryption_key.yml", *product, jwt=jwt).recap("changed") > 0


def test_a_configuration_change_is_rolled_out(lab: Lab, product: tuple[str, str], homes: tuple[str, str], jwt: str) -> None:
    change = ("-e", "vault_server_log_level=debug")
    run = lab.play("operate/upgrade_cluster.yml", *product, *homes, *change, jwt=jwt)
    assert len(re.findall(r"Restart the server, which seals it\] \*+\nchanged", run.output)) == len(lab.nodes)
    assert all("debug" in lab.ssh(node, "grep log_level /etc/vault.d/vault.hcl") for node in lab.nodes)


def test_certificates_are_renewed(lab: Lab, product: tuple[str, str], homes: tuple[str, str], jwt: str) -> None:
    def served() -> list[x509.Certificate]:
        found = (ssl.get_server_certificate((lab.addresses[node], 8200), timeout=30) for node in lab.nodes)
        return [x509.load_pem_x509_certificate(each.encode()) for each in found]

    lab.play("lab/certificates.yml", "-e", "only=vault")
    new = [x509.load_pem_x509_certificate((lab.state / f"tls/{node}.crt").read_bytes()) for node in lab.nodes]
    assert set(served()).isdisjoint(new)

    lab.play("operate/rotate_tls.yml", *product, *homes, "--limit", "!clients", jwt=jwt)

    assert served() == new


def test_the_status_shows_all_members_and_the_configuration(lab: Lab, product: tuple[str, str], jwt: str) -> None:
    run = lab.run("operate/show_status.yml", *product, jwt=jwt)
    assert "members, all healthy" in run.text
    assert "Configuration: as in the inventory." in run.text
