"""A new VM gets its secrets from cloud-init. A stolen token and an unused token each cause an alert."""

from __future__ import annotations

import re

import pytest

from shared.alerts import Alerts
from shared.checkin import Checkin
from shared.cloud_init import APPLICATION, VM, first_boot, install
from shared.faults import Faults
from shared.lab import Lab, wait_for
from shared.user_vm import Account

USER = "vm"
OLD = "vm-old"  # Debian 11
SERVICE = "https://vault-infn.lab.test:8200"


@pytest.fixture(scope="module", autouse=True)
def alerts(lab: Lab) -> Alerts:
    """The service with its monitoring, a secret of a user, and a VM image with cloud-init."""
    lab.play("deploy/monitoring.yml")
    as_ada(lab, "fedcloud secret put app/db password=correct-horse")
    install(lab)
    return Alerts(lab)


def as_ada(lab: Lab, command: str, stdin: str = "", host: str = USER) -> str:
    """Run a command on the user's computer, with her access token."""
    variables = f"VAULT_ADDR={SERVICE} FEDCLOUD_VAULT_ENDPOINT={SERVICE} OIDC_ACCESS_TOKEN={Checkin(lab).token('ada')}"
    return lab.ssh(host, f"export {variables}; {command}", stdin=stdin)


def user_data(lab: Lab, within: str = "1h", own: str = "") -> str:
    ca = "/usr/local/share/ca-certificates/secret-management-service*.crt"
    options = f"--within {within} --service app --cloud-config /dev/stdin --ca-file {ca}"
    return as_ada(lab, f"secrets-for-vm app/db {options}", stdin=APPLICATION + own)


def test_a_delivery_token_that_is_never_used_causes_an_alert(lab: Lab, alerts: Alerts) -> None:
    user_data(lab, within="20s")
    wait_for(lambda: any(each.startswith("SecretsTokenProblem") for each in alerts.sent()), 120, "the alert")


def test_a_new_vm_gets_its_secret_after_another_node_became_active(lab: Lab) -> None:
    cloud_config, before = user_data(lab), lab.active()
    login = {"jwt": Checkin(lab).token("alice"), "role": "operator"}
    operator = lab.api(before, "POST", "auth/jwt/login", login).body["auth"]["client_token"]
    lab.api(before, "PUT", "sys/step-down", token=operator)
    wait_for(lambda: lab.active() != before, 60, "another active node")
    assert first_boot(lab, cloud_config) == "active"
    assert lab.ssh(VM, "cat /run/app-has") == "correct-horse"
    lab.reboot(VM)
    assert lab.ssh(VM, "systemctl start app && cat /run/app-has") == "correct-horse", "a reboot needs no token"


def test_a_stolen_token_is_detected_and_the_application_does_not_start(lab: Lab, alerts: Alerts) -> None:
    cloud_config = user_data(lab)
    (token,) = re.findall(r'"token": "([^"]+)"', cloud_config)
    assert lab.api("vault-ifca", "POST", "sys/wrapping/unwrap", token=token).body["data"] == {"password": "correct-horse"}
    assert first_boot(lab, cloud_config) != "active"
    assert "SOMEBODY ELSE HAS OPENED THIS SECRET" in lab.ssh(VM, "journalctl --unit egi-secrets --output cat")
    assert "00-egi-secrets" in lab.ssh(VM, "cloud-init status --long", check=False), "cloud-init reports it too"
    refused = "increase(secrets_tokens_refused_total[10m]) > 0"
    wait_for(lambda: bool(alerts.query(refused)), 60, "the refused token in the metrics")
    wait_for(lambda: any(each.startswith("SecretsTokenProblem") for each in alerts.sent()), 120, "the alert")


def test_secrets_arrive_before_the_users_runcmd_even_if_it_fails(lab: Lab) -> None:
    own = "runcmd:\n  - cp /etc/egi-secrets/db/password /run/own-command-has\n  - exit 3\n"

    assert first_boot(lab, user_data(lab, own=own)) == "active"

    assert lab.ssh(VM, "cat /run/own-command-has /run/app-has") == "correct-horse" * 2
    assert "runcmd" in lab.ssh(VM, "cloud-init status --long", check=False), "their failure is reported"


def test_oversized_user_data_is_compressed_and_still_works(lab: Lab) -> None:
    lines = [f"line {number}" for number in range(3000)]
    cloud_config = user_data(
        lab, own="  - path: /run/large\n    content: |\n" + "".join(f"      {line}\n" for line in lines)
    )
    assert "application/x-gzip" in cloud_config

    assert first_boot(lab, cloud_config) == "active"

    assert lab.ssh(VM, "cat /run/large").splitlines() == lines


@pytest.mark.parametrize("own", ["runcmd:\n", "cloud_final_modules: []\n"])
def test_secrets_arrive_even_if_cloud_init_runs_no_commands(lab: Lab, own: str) -> None:
    assert first_boot(lab, user_data(lab, own=own)) == "active"


def test_python_3_9_runs_only_the_secret_subcommand(lab: Lab) -> None:
    assert lab.ssh(OLD, "/opt/fedcloudclient/current/bin/python --version").startswith("Python 3.9.")
    ada = Account(lab, OLD)
    done = ada.try_device_login("fedcloud secret login", "ada", {"FEDCLOUD_VAULT_ENDPOINT": SERVICE})
    assert done.code == 0, done.output
    script = """echo 'pin: 012345' | fedcloud secret put old/pin - -e phrase
        fedcloud secret patch old/pin pin=wrong -e phrase
        fedcloud secret undo old/pin 2> /dev/null
        fedcloud secret get old/pin -d phrase -f yaml
        fedcloud secret run old/pin -d phrase -- printenv SECRET_PIN
        fedcloud secret list --recursive old
        fedcloud secret logout 2> /dev/null"""

    assert ada.run(script, {"FEDCLOUD_VAULT_ENDPOINT": SERVICE}) == "pin: '012345'\n012345\nold/pin\n"

    other = ada.try_run("fedcloud token check")
    assert (other.code, "need Python 3.11" in other.output) == (1, True), other.output


def test_a_service_gets_its_secrets_with_systemd_247_also_after_their_keys_have_changed(lab: Lab) -> None:
    assert lab.ssh(OLD, "systemctl --version").startswith("systemd 247")
    install(lab, OLD)

    assert first_boot(lab, user_data(lab), OLD) == "active"
    assert lab.ssh(OLD, "cat /run/app-has") == "correct-horse"

    as_ada(lab, "fedcloud secret put app/db password=new '50%i a=1' 'b\\=2'", host=OLD)
    tokens = as_ada(lab, "secrets-for-vm --tokens app/db", host=OLD)
    as_ada(lab, "fedcloud secret put app/db password=correct-horse --force")
    lab.ssh(OLD, "/usr/local/sbin/open-secrets - && systemctl restart app", stdin=tokens)
    assert lab.ssh(OLD, "cat /run/app-has") == "new"
    lab.reboot(OLD)
    copy = "[Service]\nExecStart=/bin/cp -r ${CREDENTIALS_DIRECTORY} /run/all\n"
    lab.ssh(
        OLD, "cat > /etc/systemd/system/app.service.d/all.conf; systemctl daemon-reload; systemctl restart app", stdin=copy
    )
    assert lab.ssh(OLD, "cd /run/all; grep -r ^ | sort").splitlines() == ["db_50%i a:1", "db_b\\:2", "db_password:new"]


def test_a_vm_gets_its_secret_without_the_generic_name_while_a_node_hangs(lab: Lab) -> None:
    """The generic name does not resolve in this scenario, so the VM must use the fallback nodes that the role sets."""
    ca = "/usr/local/share/ca-certificates/secret-management-service*.crt"
    command = f"secrets-for-vm app/db --service app --cloud-config /dev/stdin --ca-file {ca}"
    login = f". /etc/profile.d/fedcloudclient.sh; export OIDC_ACCESS_TOKEN={Checkin(lab).token('ada')}"

    with Faults(lab).hung(lab.active()):
        cloud_config = lab.ssh(USER, f"{login}; {command}", stdin=APPLICATION)
        assert '"service": "https://vault.services.lab.test:8200"' in cloud_config
        assert first_boot(lab, cloud_config) == "active"

    assert lab.ssh(VM, "cat /run/app-has") == "correct-horse"
