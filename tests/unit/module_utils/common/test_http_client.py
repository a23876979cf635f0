"""Requests of the programs on hosts, to a server that echoes what it has received."""

import json
import os
import socket
import ssl
import threading
from contextlib import contextmanager
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler
from socketserver import TCPServer, UnixStreamServer

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import api_client, commands, http_client
from testkit.system_programs import need

NAME = "node.invalid"


class Echo(BaseHTTPRequestHandler):
    def do_PUT(self):
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + json.dumps({"path": self.path, "body": body, **self.headers}).encode())

    def do_PATCH(self):
        self.do_PUT()


@contextmanager
def serving(server):
    with server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        try:
            yield
        finally:
            server.shutdown()


@pytest.fixture
def local(tmp_path_factory):
    path = tmp_path_factory.mktemp("http") / "s"
    with serving(UnixStreamServer(str(path), Echo)):
        yield http_client.UnixConnection(path, 60)


@pytest.fixture
def tls(tmp_path):
    """Start a TLS server at 127.0.0.2. Yield its port, a TLS context that trusts it, and a timeout."""
    make = f"{need('openssl')} req -x509 -newkey ed25519 -noenc -subj /CN={NAME} -keyout key -out crt"
    commands.run(make.split(), 60, directory=str(tmp_path))
    own, server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), TCPServer(("127.0.0.2", 0), Echo)
    own.load_cert_chain(tmp_path / "crt", tmp_path / "key")
    server.socket = own.wrap_socket(server.socket, server_side=True)
    with serving(server):
        yield server.server_address[1], ssl.create_default_context(cafile=tmp_path / "crt"), 60


def echo(connection, method="PUT", path="a", body=None, **more):
    with http_client.request(connection, method, http_client.api_path(path), body, **more) as response:
        return http_client.json_object(response.read())


def test_a_unix_connection_reports_the_server_pid_and_is_closed(local):
    assert "X-Vault-Token" not in echo(local)
    assert (local.pid, local.sock) == (os.getpid(), None)


def test_a_secret_with_any_name_can_be_patched(local):
    got = echo(local, "PATCH", "a/b ?#%ž", {}, token="t")
    assert (got["path"], got["body"], got["X-Vault-Token"]) == ("/v1/a/b%20%3F%23%25%C5%BE", "{}", "t")
    assert got["Content-Type"] == "application/merge-patch+json"


def test_bytes_and_files_are_sent_as_they_are(local, tmp_path):
    (tmp_path / "file").write_text("1.10")
    assert [echo(local, body=body)["body"] for body in (b"1.10", tmp_path / "file")] == ["1.10"] * 2


@pytest.mark.parametrize(("seconds", "patience"), [(0.05, 0), (600, 0.05)])
def test_a_request_to_an_unresponsive_server_times_out(tmp_path_factory, seconds, patience):
    path = tmp_path_factory.mktemp("http") / "s"
    with UnixStreamServer(str(path), Echo), pytest.raises(TimeoutError):
        echo(http_client.UnixConnection(path, seconds), patience=patience)


def test_the_host_name_is_verified_when_connecting_to_an_explicit_address(tls):
    assert echo(http_client.TlsConnection(NAME, *tls, address="127.0.0.2"))["Host"] == f"{NAME}:{tls[0]}"
    with pytest.raises(ssl.SSLCertVerificationError):
        echo(http_client.TlsConnection("other.invalid", *tls, address="127.0.0.2"))


def test_real_address_takes_precedence_over_a_loopback_address(tls):
    with TCPServer(("127.0.1.1", tls[0]), Echo):  # it never responds
        assert echo(http_client.TlsConnection(NAME, *tls, address="127.0.1.1", real_address="127.0.0.2"))


@pytest.mark.parametrize("content", [b"[]", b"null", b"<html>", b"\xff"])
def test_a_malformed_response_is_a_failure(content):
    with pytest.raises(http_client.FAILURES):
        http_client.json_object(content)


class Replaying(api_client.ApiClient):
    """A client whose server has sent these bytes, and nothing after them."""

    error = LookupError

    def __init__(self, response):
        self.response = response

    def _connect(self):
        connection = HTTPConnection(NAME)
        connection.sock, self.server = socket.socketpair()
        self.server.sendall(self.response)
        self.server.shutdown(socket.SHUT_WR)
        return connection


@pytest.mark.parametrize(
    ("response", "message"),
    [
        (b'HTTP/1.0 403 No\r\n\r\n{"errors": ["denied"]}', "refused a: HTTP 403, denied"),
        (b"HTTP/1.0 307 Moved\r\nLocation: /v1/b\r\n\r\n", "refused a: HTTP 307, no reason given"),
        (b"HTTP/1.0 200 OK\r\n\r\n[]", "did not answer a: the answer is not a JSON object"),
        (b"", "did not answer a: Remote end closed connection without response"),
    ],
)
def test_a_failed_api_request_names_its_cause_but_no_token_or_share(response, message):
    client = Replaying(response)
    with pytest.raises(LookupError) as raised:
        client.ask("PUT", "a", {"key": "a share"}, token="a-token")
    client.server.close()
    assert str(raised.value) == f"The server {message}"


def test_an_empty_response_to_a_login_raises_the_error_of_the_client():
    client = Replaying(b"HTTP/1.0 200 OK\r\n\r\n")
    with pytest.raises(LookupError, match="did not answer auth/approle/login: the answer has no token"):
        client.log_in({"role_id": "r", "secret_id": "s"})
    client.server.close()


def test_server_errors_are_joined_into_one_line():
    assert http_client.reasons({"errors": ["1 error:\n\t* denied\n\n", 2]}) == "1 error: * denied; 2"
    assert http_client.reasons(http_client.json_object(b"")) == "no reason given"


def test_trailing_newlines_are_stripped_from_approle_credentials(tmp_path):
    (tmp_path / "role-id").write_text("r\n")
    (tmp_path / "secret-id").write_text("s\n")
    assert api_client.approle_credentials(tmp_path) == {"role_id": "r", "secret_id": "s"}
