"""The audit log of a real server with the requests of two users, and searches in it."""

import json
import os
import shutil
import time
from collections.abc import Callable
from functools import cache
from pathlib import Path
from typing import Any
from unittest import mock

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Transport
from testkit.authority import Authority
from testkit.local import delivery
from testkit.local.configured import Configured
from testkit.local.plugins import run_plugin
from testkit.local.servers import Cluster
from testkit.paths import ROOT
from testkit.system_programs import need

ADA, BEN = "ada@egi.eu", "ben@egi.eu"
FOLDER = f"secrets/users/{ADA}"


@pytest.fixture(scope="module", params=["openbao", "vault"])
def log_dir(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The directory of an audit log with the requests of two users, a policy change, lockers and wrapped responses."""
    if request.param == "vault":
        need("vault")
    return logged(request.param, tmp_path_factory.getbasetemp() / f"audit-{request.param}", send_user_requests)


@cache  # test_monitoring.py reads the same logs
def logged(product: str, directory: Path, send_requests: Callable[[Configured], None]) -> Path:
    directory.mkdir()
    authority = Authority(directory)
    cluster = Cluster(directory, ["one"], authority)
    server = cluster.servers[0]
    authority.issue(server.fqdn, "localhost")
    log = f"{server.directory}/audit.log"
    with (server.directory / "server.hcl").open("a") as file:
        device = f'audit "file" "file" {{\n  options {{\n    file_path = "{log}"\n  }}\n}}\n'
        file.write("disable_mlock = true\n" if product == "vault" else device)
    shutil.copytree(ROOT / "files/policies", directory / "policies")
    try:
        binary = {"VAULT_TEST_BINARY": str(need("vault"))} if product == "vault" else {}
        with mock.patch.dict(os.environ, {"TZ": "Europe/Rome", **binary}):
            service = Configured.start(cluster, directory / "policies")
        if product == "vault":
            service.client().write("sys/audit/file", {"type": "file", "options": {"file_path": log}})
        service.run().succeeded()
        send_requests(service)
    finally:
        cluster.stop()
    return server.directory


def send_user_requests(service: Configured) -> None:
    ada, ben = service.log_in("personal", ADA), service.log_in("personal", BEN)
    ada.write(f"{FOLDER}/web", {"password": "hidden"})
    ada.read(f"{FOLDER}/web")
    with pytest.raises(RefusedError):
        ben.read(f"{FOLDER}/web")
    with pytest.raises(RefusedError):
        service.log_in("operator", BEN)
    with pytest.raises(RefusedError):
        service.client("none").write("auth/approle/login", {"role_id": "unknown", "secret_id": "wrong"})
    for content in ({"run": {"operator": "alice"}}, {}):  # take the lock, and release it
        service.client().write("operations/data/lock/run", {"data": content, "options": {}})
    service.client().write("sys/policies/acl/extra", {"policy": 'path "x" { capabilities = ["read"] }'})

    locker = {"policies": ["default"], "ttl": "1h", "num_uses": 2, "renewable": False}
    opener = service.client(ada.write("auth/token/create", locker)["auth"]["client_token"])
    opener.write("cubbyhole/job", {"password": "hidden"})
    opener.read("cubbyhole/job")
    with pytest.raises(RefusedError):
        opener.read("cubbyhole/job")

    session = Transport(service.cluster.servers[0].node, str(service.cluster.ca_file), 30).session

    def wrap(ttl: str = "1s") -> str:
        """Read a secret, and return the wrapping token of the response."""
        response = session.get(f"{ada.node.url}/v1/{FOLDER}/web", headers={"X-Vault-Token": token, "X-Vault-Wrap-TTL": ttl})
        return str(response.json()["wrap_info"]["token"])

    access = {"jwt": service.provider.token(ADA), "role": "personal"}
    token = service.client().write("auth/jwt/login", access)["auth"]["client_token"]
    wrap()  # this one is never unwrapped
    awaited = wrap("1h")
    service.client(awaited).write("sys/wrapping/unwrap", {})
    tokens = {"web": {"token": awaited, "until": "9", "service": f"https://localhost:{service.cluster.servers[0].port}"}}
    (service.cluster.servers[0].directory / "user-data").write_text(json.dumps(tokens))
    assert (
        delivery.secrets_for_vm(service, "--wait", str(service.cluster.servers[0].directory / "user-data")).stdout
        == "web: opened\n"
    )
    opener = service.client(wrap("1h"))
    opener.write("sys/wrapping/unwrap", {})
    with pytest.raises(RefusedError):
        opener.write("sys/wrapping/unwrap", {})
    late = service.client(wrap())
    time.sleep(2)
    with pytest.raises(RefusedError):
        late.write("sys/wrapping/unwrap", {})


def search(log_dir: Path, **question: Any) -> list[str]:
    """Return the lines of the result, without the summary before its table."""
    lines = search_output(log_dir, **question)
    return lines[lines.index("") + 1 :] if lines[0].startswith("Found") else lines[:1]


def search_output(log_dir: Path, **question: Any) -> list[str]:
    """Search the log as the playbook does. Return the lines of the result."""
    wanted = run_plugin("audit_question", **question)["search"]
    found = run_plugin("audit_log", file=str(log_dir / "audit.log"), **wanted).succeeded()
    nodes, lines = [{"name": "one", "audit_log": found.values}], question.get("lines", 200)
    return run_plugin("audit_answer", nodes=nodes, search=wanted, lines=lines)["screen"].splitlines()
