"""The users' commands and a playbook with a real oidc-agent."""

import json
import sys
import time
from contextlib import closing
from pathlib import Path

import pytest

from testkit.lab.sign_in import claims_of
from testkit.local.keycloak.agent import MANUAL, Shell
from testkit.local.keycloak.realm import MEMBER, OPERATOR, OUTSIDER
from testkit.manual import Page
from testkit.paths import ROOT
from testkit.terminal import in_terminal

REAUTHENTICATE = "oidc-gen egi --reauthenticate --flow device"


@pytest.fixture
def shell(checkin, tmp_path):
    with closing(Shell(checkin, tmp_path)) as started:
        yield started


@pytest.fixture
def ada(shell):
    """A shell whose agent has Ada's account `egi`."""
    shell.add_account(MEMBER)
    return shell


@pytest.fixture(scope="module")
def subjects(checkin):
    return {user: checkin.realm.subject(user) for user in (MEMBER, OPERATOR, OUTSIDER)}


@pytest.fixture
def put(shell, subjects):
    """Return a function that stores a new secret, and returns its owner and the messages."""

    def put(options="", variables=""):
        path, root = time.time_ns(), shell.service.server.client()
        result = shell.run(f"{variables} fedcloud secret put {path} b=1 {options}")
        assert (result.returncode, result.stdout) == (0, ""), result.stderr
        (owner,) = (user for user, subject in subjects.items() if root.read(f"secrets/users/{subject}/{path}"))
        return owner, result.stderr

    return put


def test_login_put_and_logout_say_that_the_agent_of_another_user_takes_precedence(ada, put, subjects):
    agent = f"the oidc-agent account egi (user {subjects[MEMBER]})"
    assert f"Commands use {agent} before the cached token" in ada.type("fedcloud secret login", OUTSIDER)

    refused = ada.run("fedcloud secret put a b=1")
    assert (refused.returncode, f"{agent} and the cached token (user {subjects[OUTSIDER]})" in refused.stderr) == (1, True)
    assert put("--oidc-agent-account ''") == (OUTSIDER, "")

    message = ada.run("fedcloud secret logout").stderr
    assert f"Commands still use {agent}" in message
    ada.type(message.rpartition("run: ")[2])
    assert "not loaded" in ada.run("fedcloud secret list").stderr


def test_access_token_in_an_option_takes_precedence_over_the_agent(ada, put):
    assert put(f"--oidc-access-token {ada.service.realm.tokens(OPERATOR).access}") == (OPERATOR, "")


def test_credentials_of_the_same_user_cause_no_warning(ada, put):
    shown = ada.type("fedcloud secret login", MEMBER)
    assert ("before the cached token" in shown, "Warning" in shown) == (True, False), shown
    token = ada.service.realm.tokens(MEMBER).access
    assert put(variables=f"OIDC_AGENT_ACCOUNT=egi OIDC_ACCESS_TOKEN={token}") == (MEMBER, "")


def test_an_account_lasts_for_one_command(ada, put):
    ada.add_account(OPERATOR, "work")
    assert put("--oidc-agent-account work") == put(variables="FEDCLOUD_OIDC_AGENT_ACCOUNT=work") == (OPERATOR, "")
    assert put() == (MEMBER, "")


@pytest.mark.parametrize("command", ["fedcloud secret list", "secrets-for-vm db"])
def test_command_names_the_remedy_for_a_revoked_refresh_token(ada, put, command):
    ada.service.realm.revoke_refresh_tokens(MEMBER)
    ada.variables["FEDCLOUD_MIN_ACCESS_TOKEN_TIME"] = "7200"  # the agent cannot use its cached access token

    with in_terminal(command.split(), ada.variables) as terminal:
        terminal.expect(f"Waiting for an access token from oidc-agent.*{REAUTHENTICATE}")
        terminal.type("\x03")

    ada.type(MANUAL.block(REAUTHENTICATE), MEMBER)
    assert put() == (MEMBER, "")


def test_commands_name_the_remedy_for_a_new_agent(ada, put):
    start, load = MANUAL.block("oidc-add egi").splitlines()
    ada.stop_agent()
    ada.type(start)

    result = ada.run("fedcloud secret list")
    assert (result.returncode, f"`{load}`" in result.stderr, "--oidc-agent-account ''" in result.stderr) == (1, True, True)
    assert f"`{load}`" in ada.run("secrets-for-vm db").stderr
    assert "Commands use the oidc-agent account egi before" in ada.type("fedcloud secret login", MEMBER)

    ada.type(load)
    assert put() == (MEMBER, "")


def test_secrets_for_vm_uses_the_agent_as_fedcloud_does(ada, subjects):
    for subject in subjects.values():
        ada.service.server.client().write(f"secrets/users/{subject}/vm", {"k": "v"})

    assert ada.run("secrets-for-vm vm").stderr.startswith(f"secrets/users/{subjects[MEMBER]}/vm: can be opened once")
    for variable in ("FEDCLOUD_OIDC_AGENT_ACCOUNT=", f"OIDC_SOCK={ada.home}/gone"):
        assert "No login found" in ada.run(f"{variable} secrets-for-vm vm").stderr
    ada.type("fedcloud secret login", OUTSIDER)
    assert "no access token for unknown" in ada.run("secrets-for-vm vm --oidc-agent-account unknown").stderr
    assert f"secrets/users/{subjects[MEMBER]}/vm: can be opened once" in ada.run("secrets-for-vm vm").stderr
    assert f"secrets/users/{subjects[OUTSIDER]}/vm: can" in ada.run("secrets-for-vm vm --oidc-agent-account ''").stderr


def test_agent_refreshes_long_tokens_with_the_settings_for_keycloak(plain, tmp_path):
    with closing(Shell(plain, tmp_path)) as shell:
        shell.add_account(MEMBER)
        result = shell.run("oidc-token --force-new --time=1800 egi && fedcloud secret put by-agent k=v")
    assert result.returncode == 0, result.stderr
    assert claims_of(result.stdout)["exp"] > time.time() + 1800


def test_playbook_logs_in_with_only_the_agent_and_again_after_a_revocation(shell):
    service, page = shell.service, Page("docs/playbooks.md")
    node = service.server.cluster.servers[0]
    variables = service.variables | {
        "vault_cluster_ca_file": str(node.ca_file),
        "vault_api_address": node.url,
        "vault_connect_address": "127.0.0.{{ groups['vault'].index(inventory_hostname) + 1 }}",  # only the first runs
    }
    (shell.home / "variables.json").write_text(json.dumps(variables))
    profile = page.block("export OIDC_AGENT_ACCOUNT", {"~/ansible": sys.prefix})
    ansible = f"LC_ALL=C.UTF-8 {Path(sys.executable).with_name('ansible-playbook')} -vvv -i inventories/lab"
    play = f"{profile}\ncd {ROOT}\n{ansible} -e @$HOME/variables.json egi.secrets.operate.show_drift 2>&1"
    shell.type(profile)
    shell.add_account(OPERATOR)
    service.realm.revoke_refresh_tokens(OPERATOR)
    assert shell.run("timeout 5 oidc-token --force-new egi").returncode == 124, "the agent hangs"

    failed = shell.run(play)
    assert (failed.returncode, "oidc-agent gave no token" in failed.stdout) == (2, True), failed.stdout

    shell.type(f"oidc-agent-service restart-s\n{REAUTHENTICATE}", OPERATOR)
    result = shell.run(play)
    assert (result.returncode, "eyJhbGci" in result.stdout) == (0, False), result.stdout
