"""A real server reads the additional options as the inventory has them."""

import http.client
import ssl
import subprocess
from contextlib import closing
from pathlib import Path
from typing import Any

import yaml

from testkit.authority import Authority
from testkit.local.plugins import run_plugin
from testkit.local.servers import LOOPBACK, Cluster, Server, server_binary
from testkit.manual import Page


def validated(top_level: object, listener: object) -> dict[str, Any]:
    variables = {"vault_server_options": top_level, "vault_server_listener_options": listener}
    return run_plugin("validate", what=["server.options"], task_vars=variables).values


def add_options(server: Server, top_level: dict[str, object], listener: dict[str, object]) -> Path:
    hcl, file = validated(top_level, listener)["hcl"], server.directory / "server.hcl"
    text = file.read_text().replace('listener "tcp" {', f'listener "tcp" {{\n{hcl["vault_server_listener_options"]}')
    file.write_text(f"{text}{hcl['vault_server_options']}\n")
    return file


def validation(file: Path) -> subprocess.CompletedProcess[str]:
    command = [server_binary(), "operator", "validate-config", f"-config={file}"]
    return subprocess.run(command, capture_output=True, text=True, check=False)


def test_the_server_accepts_the_example_of_the_manual(tmp_path: Path, authority: Authority) -> None:
    example = yaml.safe_load(
        Page("docs/runbooks/change-setting.md").section("Server options").block("vault_server_listener_options")
    )
    (server,) = Cluster(tmp_path, ["infn"], authority).servers

    result = validation(add_options(server, example["vault_server_options"], example["vault_server_listener_options"]))

    assert result.returncode == 0, result.stdout + result.stderr


def test_the_server_sends_each_header_unchanged(tmp_path: Path, authority: Authority) -> None:
    headers = {
        "Strict-Transport-Security": "max-age=63072000; includeSubDomains",
        "X-Interpolation": "${",
        "X-Quotes": '"] } } tls_disable = true # \\',
    }
    listener = {"custom_response_headers": {"default": {name: [value] for name, value in headers.items()}}}
    top_level = {"cache_size": 1000, "user_lockout approle": {"lockout_threshold": "10"}}
    top_level |= {"max_lease_ttl": "24h", "default_lease_ttl": "24h"}
    (server,) = Cluster(tmp_path, ["infn"], authority).servers
    assert validation(add_options(server, top_level, listener)).returncode == 0
    context = ssl.create_default_context(cafile=authority.ca_file)
    context.check_hostname = False  # the server's name is not in DNS
    server.start()
    try:
        server.wait_for_port()
        with closing(http.client.HTTPSConnection(LOOPBACK, server.port, context=context, timeout=60)) as connection:
            connection.request("GET", "/v1/sys/seal-status")
            sent = connection.getresponse().headers
    finally:
        server.kill()
    assert {name: sent[name] for name in headers} == headers


def test_the_servers_validation_finds_a_misspelt_option(tmp_path: Path, authority: Authority) -> None:
    (server,) = Cluster(tmp_path, ["infn"], authority).servers
    result = validation(add_options(server, {"max_lease_tll": "8760h"}, {}))
    assert result.returncode != 0
    assert "max_lease_tll" in result.stdout


def test_the_playbook_lists_all_refused_options() -> None:
    result = validated({"ui": False}, {"tls_disable": True})
    assert result["failed"]
    assert [name in result["msg"] for name in ("vault_server_ui", "tls_disable", "No server was changed")] == [True] * 3
