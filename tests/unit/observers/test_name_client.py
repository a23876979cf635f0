"""The client that simulates a user reports successes and the reasons for failures. It runs against a local TLS server."""

import http.server
import json
import ssl
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from testkit.authority import Authority
from testkit.on_hosts.name_client import Client
from testkit.tls_services import context_of, serving

NAME = "localhost"
TOKEN = "the user's"


class Secrets(http.server.BaseHTTPRequestHandler):
    """A key-value store. `server.fault` selects a fault."""

    protocol_version = "HTTP/1.1"
    server: MockServer

    def do_PUT(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        assert self.headers["X-Vault-Token"] == TOKEN
        if self.server.fault == "slow":
            time.sleep(1)  # longer than the timeout of the client
        if self.server.fault != "lossy":
            self.server.kept[self.path] = json.loads(body)
        self._answer(500 if self.server.fault == "broken" else 204)

    def do_GET(self) -> None:
        kept = self.server.kept.get(self.path, {"value": "stale"})
        self._answer(200, json.dumps({"data": kept}).encode())

    def log_message(self, format: str, *args: object) -> None:
        pass

    def _answer(self, status: int, body: bytes = b"") -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class MockServer(http.server.ThreadingHTTPServer):
    fault = ""

    def __init__(self, context: ssl.SSLContext) -> None:
        super().__init__(("127.0.0.1", 0), Secrets)
        self.kept: dict[str, object] = {}
        self.socket = context.wrap_socket(self.socket, server_side=True)


@pytest.fixture(scope="module")
def authority(tmp_path_factory: pytest.TempPathFactory) -> Authority:
    return Authority(tmp_path_factory.mktemp("authority"))


@pytest.fixture
def service(authority: Authority) -> Iterator[MockServer]:
    with serving(MockServer(context_of(authority, NAME))) as server:
        yield server


@pytest.fixture(autouse=True)
def short_retry_delay(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("testkit.on_hosts.name_client.RETRY_AFTER", 0.05)


def client(service: MockServer, ca: Path, *, timeout: float = 60.0) -> Client:
    return Client(
        name=NAME, port=service.server_address[1], ca=ca.read_text(), path="secrets/mine", token=TOKEN, timeout=timeout
    )


def operate(one: Client, capsys: pytest.CaptureFixture[str]) -> dict[str, Any]:
    one.operate(7, time.monotonic())
    result: dict[str, Any] = json.loads(capsys.readouterr().out)
    return result


def test_an_operation_succeeds_if_the_written_value_is_read_back(
    service: MockServer, authority: Authority, capsys: pytest.CaptureFixture[str]
) -> None:
    result = operate(client(service, authority.ca_file), capsys)
    assert (result["error"], result["address"], result["retried"]) == ("", "127.0.0.1", 0.0)
    assert list(service.kept) == ["/v1/secrets/mine-7"]


@pytest.mark.parametrize(
    ("fault", "expected"),
    [("broken", "write: HTTP 500"), ("lossy", "read: not what was written"), ("slow", "TimeoutError")],
)
def test_a_failed_operation_reports_its_cause_and_is_retried_once(
    fault: str, expected: str, service: MockServer, authority: Authority, capsys: pytest.CaptureFixture[str]
) -> None:
    service.fault = fault
    result = operate(client(service, authority.ca_file, timeout=0.3 if fault == "slow" else 60.0), capsys)
    assert result["error"].startswith(expected)
    assert result["retry_error"].startswith(expected)


def test_a_certificate_of_an_unknown_ca_is_refused(
    service: MockServer, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    result = operate(client(service, Authority(tmp_path).ca_file), capsys)
    assert result["error"].startswith("SSLCertVerificationError")
    assert service.kept == {}
