"""Requests to the active node, against a real TLS server."""

import http.server
import json
import os
from collections.abc import Iterator

import pytest
import requests

from ansible_collections.egi.secrets.plugins.module_utils.errors import IncompleteListError, RefusedError, UnreachableError
from ansible_collections.egi.secrets.plugins.plugin_utils.api import server as subject
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Node, Secret, Transport
from testkit.authority import Authority
from testkit.tls_services import context_of, serving

NO_LEADER = (500, {"errors": ["local node not active but active cluster node not found"]})
NOT_CONNECTED: tuple[int, object] = (307, {})
FAULT = (500, {"errors": ["no audit device can be written"]})
TOO_MANY = (429, {"errors": ['request path "secrets/x": rate limit quota exceeded']})
BROKEN = (0, {})
DONE = (200, {"data": {"a": 1}})
UNDECODED = "Found an accessor entry that could not be successfully decoded; associated error is"
MISSING = "Found an accessor entry missing a token: b"


class Handler(http.server.BaseHTTPRequestHandler):
    """Sends the listed responses in order."""

    def do_GET(self) -> None:
        self.server.paths.append(self.path)
        status, content = self.server.answers.pop(0)  # type: ignore[attr-defined]
        if not status:
            os.write(self.connection.fileno(), b"not a record of TLS")
            return
        body = json.dumps(content).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_DELETE = do_LIST = do_GET  # noqa: N815

    def log_message(self, format: str, *args: object) -> None:
        pass


@pytest.fixture
def paths():
    """The paths that the node was asked for."""
    return []


@pytest.fixture
def authority(tmp_path):
    return Authority(tmp_path)


@pytest.fixture
def server_and_responses(authority, paths, monkeypatch: pytest.MonkeyPatch) -> Iterator[tuple[subject.Server, list[object]]]:
    """A node, and the list of its responses."""
    monkeypatch.setattr(subject, "_PAUSE", 0.0)
    service = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    service.socket = context_of(authority, "localhost").wrap_socket(service.socket, server_side=True)
    queued: list[object] = []
    service.answers = queued  # type: ignore[attr-defined]
    service.paths = paths
    node = Node("n1", f"https://localhost:{service.server_address[1]}", "127.0.0.1")
    with serving(service), subject.Server(node, str(authority.ca_file), 60.0, 1) as server:
        yield server, queued


def test_requests_wait_for_an_election(server_and_responses: tuple[subject.Server, list[object]]) -> None:
    server, queued = server_and_responses
    queued += [NO_LEADER, NOT_CONNECTED, DONE]
    assert server.read("x") == {"a": 1}


@pytest.mark.parametrize(
    ("path", "status", "warning"),
    [
        ("auth/token/accessors", 200, f'{UNDECODED} "failed to read index using accessor: context canceled"'),
        ("auth/token/accessors", 200, f'{UNDECODED} "failed to read index using accessor: context deadline exceeded"'),
        ("auth/token/accessors", 404, None),
        ("identity/entity/id", 200, "partial response due to timeout"),
    ],
)
def test_a_list_that_the_server_has_cut_off_is_an_error(server_and_responses, path, status, warning):
    server, queued = server_and_responses
    queued.append((status, {"data": {"keys": ["a"]}, "warnings": [MISSING, warning]} if warning else {"errors": []}))
    with pytest.raises(IncompleteListError, match=f"only a part of the list {path}.* 90 s"):
        server.names(path)


def test_a_list_with_other_warnings_or_without_entries_is_complete(server_and_responses):
    server, queued = server_and_responses
    queued += [(200, {"data": {"keys": ["a"]}, "warnings": [MISSING, f'{UNDECODED} "unexpected EOF"']}), (404, {})]
    assert (server.names("auth/token/accessors"), server.names("identity/entity/id")) == (["a"], [])


def test_requests_wait_for_a_takeover_of_four_minutes(server_and_responses, clock):
    server, queued = server_and_responses
    queued += [NO_LEADER] * 24 + [DONE]
    assert (server.read("x"), clock.now) == ({"a": 1}, 240)


def test_requests_wait_for_the_rate_limit(server_and_responses: tuple[subject.Server, list[object]]) -> None:
    server, queued = server_and_responses
    queued += [TOO_MANY, TOO_MANY, DONE]
    assert server.read("x") == {"a": 1}


def test_other_errors_are_raised_at_once(server_and_responses: tuple[subject.Server, list[object]]) -> None:
    server, queued = server_and_responses
    queued += [FAULT, DONE]
    with pytest.raises(RefusedError, match="no audit device"):
        server.read("x")
    assert queued == [DONE]


def test_a_read_is_retried_once_after_a_broken_connection(server_and_responses):
    server, queued = server_and_responses
    queued += [BROKEN, DONE, BROKEN, BROKEN]
    assert server.read("x") == {"a": 1}
    with pytest.raises(UnreachableError, match=r"did not respond to GET x \(TLS: \[SSL"):
        server.read("x")


def test_a_write_is_not_retried_after_a_broken_connection(server_and_responses):
    server, queued = server_and_responses
    queued += [BROKEN, DONE]
    with pytest.raises(UnreachableError):
        server.delete("x")
    assert queued == [DONE]


def test_a_path_is_url_encoded_and_keeps_its_trailing_slash(server_and_responses, paths):
    server, queued = server_and_responses
    queued += [DONE]
    server.read("secrets/a b?/")
    assert paths == ["/v1/secrets/a%20b%3F/"]


@pytest.mark.parametrize("refusal", [NO_LEADER, NOT_CONNECTED, TOO_MANY])
def test_key_ceremony_requests_are_not_retried(server_and_responses, authority, refusal):
    server, queued = server_and_responses
    queued += [refusal, DONE]
    with pytest.raises(RefusedError):
        Api(server.node, str(authority.ca_file), 60.0).seal_status()
    assert queued == [DONE]


def test_key_ceremony_errors_do_not_reveal_an_invalid_token(server_and_responses, authority):
    server, _ = server_and_responses
    with pytest.raises(RefusedError, match="not allowed in tokens") as refused:
        Api(server.node, str(authority.ca_file), 60.0).token(Secret("hu\nsh"))
    assert "hu" not in str(refused.value)


@pytest.mark.parametrize("status", [500, 307, 0])
def test_an_error_shortens_a_very_long_path(server_and_responses, status, monkeypatch):
    monkeypatch.setattr(subject, "TAKEOVER", 0.0)
    (server, responses), name = server_and_responses, "x" * 30_000
    responses += [(status, {"errors": [f"cannot delete {name}"]})] * 3

    with pytest.raises((RefusedError, UnreachableError), match="30008 characters") as raised:
        server.delete(f"secrets/{name}")
    assert len(str(raised.value)) < 500


@pytest.fixture
def late(monkeypatch):
    """The errors with which the next requests end before they are sent."""
    errors, send = [], Transport.send

    def send_or_fail(*arguments, **options):
        if errors:
            raise errors.pop(0)
        return send(*arguments, **options)

    monkeypatch.setattr(Transport, "send", send_or_fail)
    return errors


def test_a_slow_read_is_repeated_once(server_and_responses, late):
    server, queued = server_and_responses
    queued += [DONE]
    late += [requests.ReadTimeout]
    assert server.read("x") == {"a": 1}

    late += [requests.ReadTimeout] * 2
    with pytest.raises(UnreachableError, match="-e vault_cluster_request_timeout="):
        server.read("x")


@pytest.mark.parametrize(
    ("method", "path", "error"),
    [
        ("DELETE", "x", requests.ReadTimeout),
        ("GET", "x", requests.ConnectTimeout),
        ("LIST", "identity/entity/id", requests.ReadTimeout),
    ],
    ids=["a write", "a node that is down", "a list that has had five minutes"],
)
def test_other_timeouts_are_not_repeated(server_and_responses, late, method, path, error):
    server, queued = server_and_responses
    queued += [DONE]
    late += [error]
    with pytest.raises(UnreachableError):
        server.request(method, path)
