"""The playbook try_services does not reach the running service, and its temporary server is private and ends with it."""

import os
import signal
import socket
import stat
import tempfile
import threading
from contextlib import suppress
from pathlib import Path
from unittest.mock import Mock

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.users_path import logins
from ansible_collections.egi.secrets.plugins.module_utils.programs.users_path import provider as identity_provider
from ansible_collections.egi.secrets.plugins.module_utils.snapshots.temporary import temporary_server
from ansible_collections.egi.secrets.plugins.plugin_utils.try_services import web_client
from testkit.local.example_controller import OPERATOR, PROMPT, VO
from testkit.local.servers import LOOPBACK, server_binary
from testkit.system_programs import need
from testkit.waiting import wait_for

LISTENING = "0A"  # the state of a socket in /proc/net/tcp


@pytest.fixture
def temporary(example):
    """The playbook's temporary directory. Its path is short, because it will contain a socket."""
    with tempfile.TemporaryDirectory() as directory:
        example.environment["TMPDIR"] = directory
        yield Path(directory)


def processes(temporary, part="environ"):
    """Return the processes that have inherited the temporary directory, or that have it in their `cmdline`."""
    found = []
    for file in Path("/proc").glob(f"[0-9]*/{part}"):
        with suppress(OSError):
            found += [file.parent] if f"={temporary}".encode() in file.read_bytes() else []
    return found


def tcp_listeners(process):
    rows = [row.split() for table in process.glob("net/tcp*") for row in table.read_text().splitlines()[1:]]
    own = set()
    for descriptor in process.glob("fd/*"):
        with suppress(OSError):
            own.add(str(descriptor.readlink()))
    return [row[1] for row in rows if row[3] == LISTENING and f"socket:[{row[9]}]" in own]


def test_neither_the_nodes_nor_other_auth_methods_are_contacted(example, provider, tmp_path):
    ssh, policies = tmp_path / "ssh", tmp_path / "policies"
    ssh.write_text(f"#!/bin/sh\ntouch {tmp_path}/called\nexit 255\n")
    ssh.chmod(0o755)
    policies.mkdir()
    (policies / "ci.hcl").write_text(
        'path "secrets/ci/{{identity.entity.aliases.${ci_accessor}.name}}" {\n  capabilities = ["read"]\n}\n'
    )
    with socket.create_server((LOOPBACK, 0)) as service:
        port = service.getsockname()[1]
        url = f"https://localhost:{port}"
        example.environment |= {
            "ANSIBLE_SSH_EXECUTABLE": str(ssh),
            "VAULT_ADDR": url,
            "BAO_ADDR": url,
            "VAULT_TOKEN": "s.of-the-service",
        }
        example.set(
            vault_node_fqdn="localhost",
            vault_api_port=port,
            vault_connect_address=LOOPBACK,
            vault_config_auth_methods=[{"path": "ci", "type": "jwt", "settings": {"oidc_discovery_url": url}}],
            vault_config_policy_dir=str(policies),
            vault_config_policies=[{"name": "ci", "file": "ci.hcl"}],
            vault_config_review_repository_id="1",
            vault_config_review_issuer=url,
        )

        report = example.run(provider.token(OPERATOR))

        service.setblocking(False)
        with pytest.raises(BlockingIOError):
            service.accept()
    assert (report.code, report.named("not tested")) == (0, ["VO login", "Dynamic DNS"]), report.output
    assert not (tmp_path / "called").exists()


@pytest.mark.parametrize("ending", [pytest.param(signal.SIGINT, marks=pytest.mark.long), signal.SIGKILL])
def test_the_server_is_private_and_ends_with_the_playbook(example, provider, temporary, ending):
    token = provider.token(OPERATOR)
    with example.started(token, "-e", f"vo={VO}") as playbook:
        assert any(PROMPT in line for line in playbook.stdout)
        (server,) = processes(temporary, "cmdline")
        (api,) = temporary.glob("*/s")
        stored = b"".join(file.read_bytes() for file in temporary.rglob("*") if file.is_file())

        assert tcp_listeners(server) == []
        assert stat.S_IMODE(api.parent.stat().st_mode) == 0o700
        assert [secret for secret in (token, provider.client_secret) if secret.encode() in stored] == []

        os.killpg(playbook.pid, ending)  # as a terminal does; Ansible's workers are in other groups
        wait_for(lambda: not processes(temporary), 60, lambda: f"These are left: {processes(temporary)}")
    assert ending == signal.SIGKILL or list(temporary.iterdir()) == []


def test_other_temporary_servers_cannot_make_outgoing_requests():
    need("openssl")
    settings = {"oidc_discovery_url": "https://checkin.invalid"}  # Go never uses a proxy for localhost
    with temporary_server(server_binary(), 0) as server:
        keys = server.ask("PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1})
        server.ask("PUT", "sys/unseal", {"key": keys["keys"][0]})
        server.wait_until_active()
        server.ask("POST", "sys/auth/jwt", {"type": "jwt"}, token=keys["root_token"])

        server.exchange("POST", "auth/jwt/config", settings, token=keys["root_token"])

        assert "proxyconnect tcp: dial tcp 127.0.0.1:9" in (server.directory / "log").read_text()


def test_a_login_that_hangs_does_not_end_the_connections_of_other_programs(monkeypatch):
    monkeypatch.setattr(logins, "HANG_SECONDS", 0)
    monkeypatch.setattr(identity_provider, "discover", lambda *_: {})
    monkeypatch.setattr(identity_provider, "disconnect", disconnect := Mock())
    login = {"path": "oidc", "kind": "browser", "role": "personal", "redirect_uri": "", "issuer": "", "ca": ""}
    ended = threading.Event()

    step = web_client.probe("Web login", Mock(anonymous=lambda *_, **__: ended.wait()), login)
    ended.set()

    assert (step.result, "does not respond" in step.text, disconnect.called) == ("FAILED", True, False)
