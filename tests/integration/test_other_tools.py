"""The examples of docs/other-tools.md and docs/runbooks/programs.md work on a server with the configuration of the lab."""

import os
import subprocess
import sys

import hvac
import pytest
import yaml
from ansible.template import trust_as_template

from testkit.authority import Authority
from testkit.inventories import Inventory
from testkit.local.configured import OPERATOR, Configured
from testkit.local.servers import LOOPBACK, Cluster, free_ports, server_binary
from testkit.manual import Page
from testkit.stand_ins.checkin import checkin
from testkit.waiting import wait_for

pytestmark = pytest.mark.long

PRODUCTION = "https://vault.services.fedcloud.eu:8200"
FOLDER = "secrets/vos/vo.access.egi.eu"
JOB = {"aud": "https://vault.services.fedcloud.eu", "project_id": "22", "ref_protected": "true"}


def logins_of_the_runbook(issuer, ca_file):
    """Return its variables, with the test's provider in the place of GitLab, and loopback as the address of the service."""
    job, approle, _ = (
        yaml.safe_load(text.replace("https://gitlab.example.org", issuer).replace("192.0.2.10/32", "127.0.0.0/8"))
        for text in Page("docs/runbooks/programs.md").section("Logins for jobs").blocks("yaml")
    )
    job["vault_config_auth_methods"][0]["settings"]["oidc_discovery_ca_pem"] = ca_file.read_text().strip()
    job["vault_config_roles"] += approle["vault_config_roles"]
    return job


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    directory = tmp_path_factory.mktemp("tools")
    authority = Authority(directory)
    cluster = Cluster(directory, ["one"], authority)
    authority.issue(cluster.servers[0].fqdn, "localhost")
    with checkin(authority, *free_ports(1)) as provider:
        inventory = Inventory(
            "lab",
            vault_config_issuer=provider.issuer,
            vault_config_issuer_ca_file=str(authority.ca_file),
            vault_config_operators=[{"name": "alice", "subject": OPERATOR}],
            vault_config_web_client_secret="correct horse",
            vault_peer_addresses=[LOOPBACK],
            **logins_of_the_runbook(provider.issuer, authority.ca_file),
        )
        declared = inventory.templar("vault-iisas", "vault_config").template(
            trust_as_template("{{ __vault_config_declared }}")
        )
        with Configured.running(cluster) as configured:
            configured.provider = provider
            configured.run(declared).succeeded()
            assert configured.run(declared, check_mode=True).succeeded()["plan"] == []
            for path in ("ci/db", "other"):
                configured.client(configured.root).write(f"{FOLDER}/{path}", {"password": "of the VO"})
            yield configured


def address(server):
    return f"https://localhost:{server.cluster.servers[0].port}"


def run(server, program, text, directory, **variables):
    """Run an example against the test's server."""
    assert PRODUCTION in text
    environment = {"PATH": os.environ["PATH"], "HOME": str(directory), "VAULT_CACERT": str(server.cluster.ca_file)}
    command = [*program, text.replace(PRODUCTION, address(server))]
    return subprocess.run(command, cwd=directory, env=environment | variables, capture_output=True, text=True, check=False)


def test_hvac_writes_and_reads_a_secret_of_the_user(server, tmp_path):
    example = Page("docs/other-tools.md").block("import hvac")
    result = run(server, [sys.executable, "-c"], example, tmp_path, OIDC_ACCESS_TOKEN=server.provider.token("a-1@egi.eu"))
    assert result.stdout == "correct horse\n", result.stderr


def credentials(server):
    """Return the role id and a new secret id of the runbook's AppRole."""
    operator, role = server.log_in("configurator"), "auth/approle/role/my-project"
    return operator.read(f"{role}/role-id")["role_id"], operator.write(f"{role}/secret-id", {})["data"]["secret_id"]


def approle_client(server):
    client = hvac.Client(url=address(server), token="", verify=str(server.cluster.ca_file))
    client.auth.approle.login(*credentials(server))
    return client


def test_the_approle_reads_only_its_folder(server):
    client = approle_client(server)
    assert client.read(f"{FOLDER}/ci/db")["data"] == {"password": "of the VO"}
    with pytest.raises(hvac.exceptions.Forbidden):
        client.read(f"{FOLDER}/other")


def test_ansible_gives_the_secret_to_all_hosts_without_printing_it(server, tmp_path):
    (task,) = yaml.safe_load(Page("docs/other-tools.md").block("set_fact"))
    check = {"ansible.builtin.assert": {"that": "db_password == 'of the VO'"}}
    play = yaml.safe_dump([{"hosts": "all", "connection": "local", "gather_facts": False, "tasks": [task, check]}])
    program = ["sh", "-c", 'printf %s "$1" > play.yml && "$0" -m ansible playbook -v -i a,b play.yml', sys.executable]

    result = run(server, program, play, tmp_path, VAULT_TOKEN=approle_client(server).token, LC_ALL="C.UTF-8")

    assert result.stdout.count("All assertions passed") == 2, result.stdout + result.stderr
    assert "of the VO" not in result.stdout + result.stderr


def test_the_agent_keeps_a_private_file_up_to_date(server, tmp_path):
    settings = Page("docs/other-tools.md").block("auto_auth")
    assert PRODUCTION in settings
    for old, new in ((PRODUCTION, address(server)), ("/etc/bao", tmp_path), ("/etc/app", tmp_path), ("ci/db", "ci/agent")):
        settings = settings.replace(old, str(new))
    for name, text in zip(("agent.hcl", "role-id", "secret-id"), (settings, *credentials(server)), strict=True):
        (tmp_path / name).write_text(text)
    root, file = server.client(server.root), tmp_path / "db-password"
    # With 1s, two reads can fall into the same second, and the agent then ignores the result of the second one.
    root.write(f"{FOLDER}/ci/agent", {"password": "old", "ttl": "2s"})
    environment = {"HOME": str(tmp_path), "VAULT_CACERT": str(server.cluster.ca_file)}

    with subprocess.Popen([server_binary(), "agent", "-config=agent.hcl"], cwd=tmp_path, env=environment) as agent:
        try:
            wait_for(file.exists, 60, lambda: "The agent has written no file")
            root.write(f"{FOLDER}/ci/agent", {"password": "new"})
            wait_for(lambda: file.read_text() == "new", 60, file.read_text)
        finally:
            agent.kill()

    assert (file.stat().st_mode & 0o777, (tmp_path / "secret-id").exists()) == (0o600, True)
