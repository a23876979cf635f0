"""The body of a request is in the audit log. It must not affect the metrics, or hide the request from a search."""

import json
import re
import subprocess
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import audit_files
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Transport
from testkit.awkward_texts import AWKWARD_TEXTS
from testkit.local.audit_logs import ADA, FOLDER, logged, search
from testkit.local.configured import Configured
from testkit.local.monitoring import mtail_counters
from testkit.manual import Page
from testkit.system_programs import need

pytestmark = pytest.mark.long

TIME = "2026-12-01T12:00:00Z"  # the server does not hash such a string
WRAP_INFO = {"ttl": 1, "token": "a", "creation_path": TIME}
FIELDS = {
    "plain": {"pin": 48151623, "text": "48151623", "on": True},
    "error": {"error": "a b"},
    "error-in-clear": {"error": TIME, "request": {}, "response": {"data": {"error": TIME}, "mount_class": TIME}},
    "wrap-info": {"wrap_info": WRAP_INFO, "response": {"wrap_info": WRAP_INFO}, "auth": {"client_token": "a"}},
    "forwarding": {"forwarding": True},
    "texts": {text: text for text in AWKWARD_TEXTS.values()},
}
BODIES = {name: json.dumps(fields)[1:-1] for name, fields in FIELDS.items()} | {
    "long-number": '"a": ' + "1" * 5000,
    "deep": '"a": ' + "[" * 1200 + "]" * 1200,
}


def send_each_body(service: Configured) -> None:
    """Send the same requests with each body. If the server accepts it, copy their entries to <name>/audit.log."""
    server = service.cluster.servers[0]
    session, log = Transport(server.node, str(service.cluster.ca_file), 30).session, server.directory / "audit.log"
    requests = {
        f"{FOLDER}/web": {"password": "hidden"},
        "cubbyhole/job": {"password": "hidden"},
        "sys/policies/acl/extra": {"policy": 'path "x" { capabilities = ["read"] }'},
        "auth/jwt/login": {"jwt": service.provider.token(ADA), "role": "personal"},
    }
    api, headers = f"{server.node.url}/v1", {"X-Vault-Token": service.root, "Content-Type": "application/json"}
    for name, body in BODIES.items():
        start = log.stat().st_size
        bodies = {path: f"{json.dumps(fields)[:-1]}, {body}}}" for path, fields in requests.items()}
        if all(session.post(f"{api}/{path}", data, headers=headers).ok for path, data in bodies.items()):
            session.get(f"{api}/{FOLDER}/web", headers=headers).raise_for_status()
            session.get(f"{api}/{FOLDER}/web", headers=headers | {"X-Vault-Wrap-TTL": "1h"}).raise_for_status()
            (server.directory / name).mkdir()
            (server.directory / name / "audit.log").write_bytes(log.read_bytes()[start:])


@pytest.fixture(scope="module", params=["openbao", "vault"])
def logs(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> dict[str, Path]:
    """The audit file of each body. A server can refuse those that are not in FIELDS."""
    if request.param == "vault":
        need("vault")
    directory = logged(request.param, tmp_path_factory.mktemp("bodies") / "service", send_each_body)
    return {name: directory / name / "audit.log" for name in BODIES if name in FIELDS or (directory / name).exists()}


def test_bodies_do_not_affect_the_metrics(logs: dict[str, Path]) -> None:
    def counted(log: Path) -> list[tuple[str, float]]:
        return sorted((name, 1 if token else value) for name, token, value in mtail_counters(log) if value)

    expected = [
        ("secrets_configuration_changes_by_hand_total", 1),
        ("secrets_root_token_requests_total", 5),
        ("secrets_wrapped_expires_timestamp_seconds", 1),
    ]
    assert {name: counted(log) for name, log in logs.items()} == dict.fromkeys(logs, expected)


def test_bodies_do_not_hide_a_request_from_a_search(logs: dict[str, Path]) -> None:
    for name, log in logs.items():
        assert sum(row.endswith(f" {FOLDER}/web") for row in search(log.parent, path=FOLDER)) == 3, name


def test_bodies_do_not_hide_a_request_from_the_jobs_that_follow_the_log(logs: dict[str, Path]) -> None:
    for name, log in logs.items():
        assert len(list(audit_files.new_entries(log, {}, 0, [], re.compile(b"")))) == 6, name


def test_a_number_that_is_stored_as_a_string_is_hashed(logs: dict[str, Path]) -> None:
    """This is the remedy in docs/audit.md."""
    data = json.loads(logs["plain"].read_text().splitlines()[0])["request"]["data"]
    assert data["text"].startswith("hmac-sha256:")


def test_the_manuals_command_lists_the_keys_of_logged_numbers(logs: dict[str, Path], tmp_path: Path) -> None:
    need("jq")
    (tmp_path / "audit.log").write_bytes(b"\0\0\n" + logs["plain"].read_bytes())  # a power cut can leave zeros
    command = Page("docs/audit.md").block("paths(numbers)", {"/var/log/openbao": tmp_path})
    output = subprocess.check_output(["bash", "-c", command], text=True)
    expected = [["cubbyhole/job", "pin"], [f"{FOLDER}/web", "pin"]] if "48151623" in logs["plain"].read_text() else []
    assert list(map(json.loads, output.splitlines())) == expected
