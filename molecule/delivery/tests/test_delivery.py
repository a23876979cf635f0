"""A new VM gets its secrets from cloud-init. A stolen token and an unused token each cause an alert."""

import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.lab.alerts import Alerts
from testkit.lab.checkin import Checkin
from testkit.lab.cloud_init import APPLICATION, VM, first_boot, install
from testkit.lab.faults import Faults
from testkit.lab.hosts import Lab
from testkit.lab.operator_shell import paste_on
from testkit.lab.user_vm import Account
from testkit.manual import Page, filled_in, typed
from testkit.paths import ROOT
from testkit.waiting import wait_for

USER = "vm"
OLD = "vm-old"  # Debian 11
SERVICE = "https://vault-infn.lab.test:8200"
VM_SECRETS, ORCHESTRATORS = Page("docs/vm-secrets.md"), Page("docs/vm-secrets.md").section("Orchestrators")
GUIDE, VO = Page("docs/client-guide.md"), "vo.access.egi.eu"
RUN_WITH_SECRETS = ROOT / "files/delivery/run-with-secrets"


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


def user_data(lab: Lab, within: str = "1h", own: str = "", service: str = "--service app") -> str:
    ca = "/usr/local/share/ca-certificates/secret-management-service*.crt"
    options = f"--within {within} {service} --cloud-config /dev/stdin --ca-file {ca}"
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
    assert "SOMEBODY ELSE HAS OPENED THIS SECRET" in paste_on(lab, VM, VM_SECRETS.block("journalctl"))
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
    _install, log_in = typed(Page("docs/client-guide.md").block("pipx install")).splitlines()
    done = ada.try_device_login(log_in, "ada", {"FEDCLOUD_VAULT_ENDPOINT": SERVICE})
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


def test_a_unit_with_the_lines_of_the_manual_gets_its_secret(lab: Lab) -> None:
    lab.ssh(VM, "rm -r /etc/systemd/system/app.service.d")  # of --service
    lines = "".join(f"      {line}\n" for line in VM_SECRETS.block("Requires=").splitlines())

    assert first_boot(lab, user_data(lab, own=lines, service="")) == "active"
    assert lab.ssh(VM, "cat /run/app-has") == "correct-horse"


APP = "#!/usr/bin/python3\nimport json, os\nprint(json.dumps(dict(os.environ)))\n"
LINES = """-----BEGIN TEST-----\n\t"it's" $HOME ${A} `id` %i č \\n\n# no comment \\\n\n-----END TEST----- \n"""
IMAGE = """
rm -rf /etc/systemd/system/app.service.d /run/image-*
install /dev/stdin /usr/local/bin/app
printf '[Service]\\nType=oneshot\\nRemainAfterExit=yes\\nUser=nobody\\nStandardOutput=file:/run/app-has\\n' > UNIT
echo ExecStart=/usr/local/bin/app >> UNIT
echo '{runcmd: [touch /run/image-command], write_files: [{path: /run/image-file}]}' > /etc/cloud/cloud.cfg.d/50-image.cfg
""".replace("UNIT", "/etc/systemd/system/app.service")


@pytest.fixture(scope="module")
def laptop(lab: Lab):
    """Runs commands of Ada, who has logged in for her VO, and has the guide's app.env with two more lines."""
    ada, service = Account(lab, USER), {"VAULT_ADDR": SERVICE, "FEDCLOUD_VAULT_ENDPOINT": SERVICE}
    done = ada.try_device_login(f"fedcloud secret login --vo {VO}", "ada", service)
    assert done.code == 0, done.output
    env_file = GUIDE.block("DATABASE_URL=") + "TLS_KEY=secret://app/tls:key\nMODE=literal-value\nEMPTY=\n"
    script = f"""printf %s "$APP" > app; chmod +x app; printf %s "$ENV_FILE" > app.env
        printf %s "$LINES_OF_KEY" | fedcloud secret put app/tls key=-
        fedcloud secret put --vo {VO} ci/api key=of-the-vo"""
    ada.run(script, service | {"APP": APP, "ENV_FILE": env_file, "LINES_OF_KEY": LINES})
    return lambda commands: ada.run(commands, service | {"DB_HOST": "db.lab.test"})


@pytest.mark.parametrize(("vm", "more"), [(VM, ""), (OLD, "app/db"), (VM, "--as-yaml")])
def test_one_env_file_gives_a_laptop_a_job_and_a_vm_the_same_variables(lab: Lab, laptop, vm: str, more: str) -> None:
    expected = {"DB_PASSWORD": "correct-horse", "DATABASE_URL": "postgres://app:correct-horse@db.lab.test/shop"}
    expected |= {"API_KEY": "of-the-vo", "TLS_KEY": LINES, "MODE": "literal-value", "EMPTY": ""}
    ca = "--ca-file /usr/local/share/ca-certificates/secret-management-service*.crt"
    assert "from your shell: DB_HOST" in laptop(GUIDE.block("secrets-for-vm", {"-o ": f"{more} {ca} -o "}))
    data = laptop("cat user-data")
    assert [value for value in ("correct-horse", "of-the-vo", "literal-value", "db.lab.test") if value in data] == []
    install(lab, vm)
    lab.ssh(vm, IMAGE, stdin=APP)

    assert first_boot(lab, data, vm, start=False) == "active"

    outputs = [
        laptop(GUIDE.section("4. Share secrets with your team").block("--env-file")),
        laptop(f"{GUIDE.block('locker create')}export HOME=/nowhere\n{GUIDE.block('FEDCLOUD_LOCKER_TOKEN=')}"),
        lab.ssh(vm, "cat /run/app-has"),
    ]
    assert [{name: json.loads(output).get(name) for name in expected} for output in outputs] == [expected] * 3
    assert lab.ssh(vm, "find /etc/egi-secrets ! -user root -o -perm /077") == ""
    assert "correct-horse" not in lab.ssh(vm, "journalctl --boot; systemctl show app; cat /var/log/cloud-init*.log")
    kept = lab.ssh(vm, "ls /run/image-*", check=False).split()
    assert kept == ([] if more == "--as-yaml" else ["/run/image-command", "/run/image-file"])

    tokens = laptop("DB_HOST=other secrets-for-vm --tokens --env-file app.env 2> /dev/null")
    lab.ssh(vm, "/usr/local/sbin/open-secrets - && rm /run/app-has && systemctl restart app", stdin=tokens)
    assert json.loads(lab.ssh(vm, "cat /run/app-has"))["DATABASE_URL"].endswith("@other/shop")
    assert lab.ssh(vm, "cat /etc/systemd/system/app.service.d/*").count("LoadCredential=") == (more == "app/db")


def as_orchestrator(lab: Lab, recipe: str) -> str:
    """Run a recipe on this machine, as root. Its tokens are for Ada's secret, and come from her computer."""
    tokens = shlex.quote(as_ada(lab, "secrets-for-vm --tokens db=app/db"))
    commands = filled_in(recipe, {"secrets-for-vm --tokens db=secrets/vos/vo.access.egi.eu/im/db": f"echo {tokens}"})
    variables = {"VAULT_CACERT": lab.state / "ca/ca.crt", "CONTAINERS_CONF": lab.state / "containers.conf"}
    exports = "".join(f"export {name}={value}\n" for name, value in variables.items())
    sudo = ["sudo", "--preserve-env"] if os.geteuid() else []
    return subprocess.check_output([*sudo, "bash"], input=exports + commands, text=True)


@pytest.fixture
def container(lab: Lab) -> dict[str, str]:
    """The command that starts a container in the lab's network, and an image with Python."""
    image = lab.podman("inspect", "--format", "{{.ImageName}}", f"{lab.resource}-{USER}").strip()
    files = f"--volume {lab.state}/hosts:/etc/hosts:ro --volume {lab.state}/ca/ca.crt:/ca.crt:ro --env VAULT_CACERT=/ca.crt"
    return {"run": f"podman run --rm --pull never --http-proxy=false --network {lab.resource} {files}", "image": image}


def test_a_container_opens_its_secrets(lab: Lab, container: dict[str, str]) -> None:
    values = {"podman run": container["run"], "my-image": container["image"], "my-program": "cat /run/secrets/db_password"}
    recipe = ORCHESTRATORS.block("podman run --interactive", values | {"/usr/local/bin/run-with-secrets": RUN_WITH_SECRETS})

    assert as_orchestrator(lab, recipe) == "correct-horse"


def test_the_user_of_a_container_reads_secrets_that_its_host_has_opened(
    lab: Lab, container: dict[str, str], tmp_path: Path
) -> None:
    values = {
        "run-with-secrets": f"{sys.executable} {RUN_WITH_SECRETS}",  # this Python resolves the lab's names
        "/run/db": tmp_path / "db",
        "podman run": container["run"],
        " postgres": f""" {container["image"]} sh -c 'id -u; cat "$POSTGRES_PASSWORD_FILE"'""",
    }

    assert as_orchestrator(lab, ORCHESTRATORS.block("--owner 999", values)) == "999\ncorrect-horse"


def test_a_service_on_another_host_is_restarted_with_its_secret(lab: Lab) -> None:
    unit = "[Service]\nType=oneshot\nExecStart=/bin/cp ${CREDENTIALS_DIRECTORY}/db_password /run/app-has\n"
    lab.ssh(USER, "cat > /etc/systemd/system/app.service", stdin=unit + ORCHESTRATORS.block("LoadCredential"))
    lab.ssh(USER, "install /dev/stdin /usr/local/bin/run-with-secrets", stdin=RUN_WITH_SECRETS.read_text())
    lab.ssh(USER, "mount --make-rshared /")  # systemd's credentials need this in a container

    as_orchestrator(lab, ORCHESTRATORS.block("ssh my-host", {"ssh my-host": shlex.join(lab.ssh_command(USER))}))

    assert lab.ssh(USER, "cat /run/app-has") == "correct-horse"
