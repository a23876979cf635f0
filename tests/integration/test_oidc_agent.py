"""Playbooks log in through oidc-agent. A script stands in for `oidc-token`; tests/keycloak uses the real one."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
from ansible import constants

from ansible_collections.egi.secrets.plugins.plugin_utils.api import oidc_agent
from testkit.local.configured import Configured, declared
from testkit.local.plugins import run_plugin
from testkit.local.servers import Cluster
from testkit.paths import ROOT

FAILS = "echo 'Error: account not loaded' >&2; exit 1"


class Command:
    """The command `oidc-token`, which counts its calls."""

    def __init__(self, directory):
        self._file, self._calls = directory / "oidc-token", directory / "calls"
        self._calls.touch()

    def does(self, script):
        self._file.write_text(f'#!/bin/sh\necho "$*" >> {self._calls}\n{script}\n')
        self._file.chmod(0o700)

    @property
    def calls(self):
        return len(self._calls.read_text().splitlines())


@pytest.fixture(scope="module")
def service(tmp_path_factory, authority):
    cluster = Cluster(tmp_path_factory.mktemp("service"), ["one"], authority)
    with Configured.running(cluster) as service:
        service.run().succeeded()
        yield service


@pytest.fixture
def agent(service, tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setenv("OIDC_AGENT_ACCOUNT", "egi")
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))
    command = Command(tmp_path)
    command.does(f"echo {service.operator_token}")
    return command


def operate(cluster, name="run_lock", **options):
    return run_plugin(name, nodes=cluster.arguments, ca_file=str(cluster.ca_file), **options)


def with_changed_login(service, ttl):
    declaration = declared(service.provider)
    declaration["roles"][1]["settings"]["token_ttl"] = ttl
    return declaration


def test_each_login_asks_the_agent(service, agent):
    for _ in range(2):
        operate(service.cluster, state="read").succeeded()

    assert agent.calls == 2


def test_given_tokens_take_precedence_even_if_they_are_refused(service, agent):
    operate(service.cluster, state="read", token=service.root).succeeded()
    message = operate(service.cluster, state="read", jwt=service.provider.token("eve")).refused()

    assert "Set OIDC_ACCESS_TOKEN to a new access token" in message
    assert agent.calls == 0


def test_review_job_does_not_use_the_agent(service, agent):
    assert "No login found" in service.run(jwt="", login_role="egi_secrets_review", check_mode=True).refused()
    assert agent.calls == 0


@pytest.mark.usefixtures("agent")
def test_run_with_a_root_token_tests_the_operators_login_with_the_agent(service):
    assert service.run(with_changed_login(service, "2h"), token=service.root, jwt="").succeeded()["changed"]
    assert service.run(token=service.root, jwt="", prefer_access_token=True)["acted_as"] == "role configurator"


def test_plan_with_a_given_token_needs_no_working_agent(service, agent):
    agent.does(FAILS)

    result = service.run(with_changed_login(service, "3h"), token=service.root, jwt="", check_mode=True).succeeded()

    assert "must be tested with an access token" in str(result["notes"])


def test_run_waits_only_once_for_an_agent_that_hangs(service, agent, monkeypatch):
    monkeypatch.setattr(oidc_agent, "TIME_LIMIT", 0.2)
    agent.does("sleep 600")
    first = operate(service.cluster, state="read").refused()
    agent.does(FAILS)

    assert "did not finish within 0.2 s" in first
    assert operate(service.cluster, state="read").refused() == first


@pytest.mark.parametrize("failures", [2, 3])
def test_quick_failure_of_the_agent_is_retried_twice(service, agent, monkeypatch, tmp_path, failures):
    monkeypatch.setattr(oidc_agent, "PAUSES", (0, 0))
    agent.does(f"[ $(wc -l < {tmp_path}/calls) -gt {failures} ] && echo {service.operator_token}")

    result = operate(service.cluster, state="read")

    assert (result.failed, agent.calls) == (failures == 3, 3), result.output


def test_agent_that_fails_during_a_run_stops_it_only_if_the_lock_is_required(service, agent):
    version = operate(service.cluster).succeeded()["version"]
    agent.does(FAILS)
    try:
        assert "account not loaded" in operate(service.cluster, kept=version, required=False).succeeded().warnings
        assert "account not loaded" in operate(service.cluster, kept=version).refused()
    finally:
        operate(service.cluster, state="released", jwt=service.operator_token).succeeded()


def test_refused_token_leaves_the_credentials_of_hosts_to_a_later_run(service, agent):
    agent.does(f"echo {service.provider.token('eve')}")

    result = operate(service.cluster, "service_identity", service="backup", held={"one": ""}).succeeded()

    assert "OIDC_AGENT_ACCOUNT is egi" in result["not_yet"]


@pytest.mark.parametrize(
    ("subject", "expected"),
    [("operator@egi.eu", "logged in: True"), ("eve", "OIDC_AGENT_ACCOUNT is egi"), (None, "account not loaded")],
)
def test_playbook_skips_optional_steps_if_the_agent_gives_no_login(service, agent, tmp_path, subject, expected):
    token = service.provider.token(subject or "")
    agent.does(f"echo {token}" if subject else FAILS)
    node = service.cluster.servers[0].node
    host = {"vault_node_id": node.name, "vault_api_address": node.url, "vault_connect_address": node.connect_address}
    host["vault_cluster_ca_file"] = str(service.cluster.ca_file)
    tasks = [
        {"egi.secrets.run_lock": {"required": False}},
        {"egi.secrets.run_lock": {"state": "read"}, "when": "lookup('egi.secrets.has_login')", "register": "read"},
        {"egi.secrets.show": {"msg": "logged in: {{ read is not skipped }}"}},
    ]
    (tmp_path / "hosts.yml").write_text(json.dumps({"vault": {"hosts": {"one": host}}}))
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "vault", "connection": "local", "tasks": tasks}]))

    run = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-vvv", "--check", "-i", "hosts.yml", "play.yml"],
        env=os.environ | {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "VAULT_TOKEN": "", "OIDC_ACCESS_TOKEN": ""},
        cwd=tmp_path, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
    )  # fmt: skip

    assert run.returncode == 0, run.stdout
    assert expected in " ".join(run.stdout.split())
    assert token not in run.stdout
    assert subject or agent.calls == 1
