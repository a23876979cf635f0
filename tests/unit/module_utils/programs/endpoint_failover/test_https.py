import datetime
import os
import socket
import ssl
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.errors import UnreachableError
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.https import (
    MAX_RESPONSE,
    Connection,
    Response,
    tls_context,
)
from testkit.stand_ins import failover_servers
from testkit.stand_ins.failover_servers import (
    GENEROUS_TIMEOUT,
    Authority,
    Behaviour,
    TcpServer,
    eventually,
    in_time,
    with_growing_timeouts,
)
from testkit.unit.failover.sites import NAME

TIMEOUT = 0.3
ANSWER = failover_servers.http(200, {"well": True})


def ask(
    port: int, authority: Authority, *, name: str = NAME, address: str = "127.0.0.1", timeout: float = GENEROUS_TIMEOUT
) -> Response:
    connection = Connection(address, port, name, tls_context(authority.ca_file), timeout)
    return connection.request("PUT", "/v1/x", {"X-Some": "thing"}, b'{"a": 1}')


def request_error(behave: Behaviour, authority: Authority, timeout: float = GENEROUS_TIMEOUT) -> UnreachableError:
    with TcpServer(behave) as server, in_time(), pytest.raises(UnreachableError) as caught:
        ask(server.port, authority, timeout=timeout)
    return caught.value


def test_a_request_sends_its_headers_and_body_and_returns_the_response(
    authority: Authority, certified: ssl.SSLContext
) -> None:
    with TcpServer(failover_servers.responding(certified, lambda _: failover_servers.http(204, ""))) as server:
        assert ask(server.port, authority) == Response(204, b"")

    request = server.requests[0]
    assert (request.method, request.path, request.json) == ("PUT", "/v1/x", {"a": 1})
    assert (request.headers["host"], request.headers["x-some"], request.headers["connection"]) == (NAME, "thing", "close")


@pytest.mark.parametrize(
    ("encoding", "body"),
    [
        (b"Transfer-Encoding: chunked\r\n\r\n", b'6\r\n{"a": \r\n3\r\n 1}\r\n0\r\n\r\n'),
        (b"\r\n", b'{"a":  1}'),  # ends with the connection
        (b"content-length: 9\r\n\r\n", b'{"a":  1}'),
    ],
)
def test_each_kind_of_response_body_is_read(
    authority: Authority, certified: ssl.SSLContext, encoding: bytes, body: bytes
) -> None:
    with TcpServer(failover_servers.responding(certified, lambda _: b"HTTP/1.1 200 OK\r\n" + encoding + body)) as server:
        assert ask(server.port, authority).json == {"a": 1}


@pytest.mark.parametrize("body", ["", "no JSON", "[1]", "3", '"text"', "null"])
def test_a_body_without_a_json_object_is_an_empty_object(body: str) -> None:
    assert Response(200, body.encode()).json == {}


@pytest.mark.parametrize(
    ("behave", "stage"),
    [
        (lambda _: failover_servers.silent, "tls"),
        (lambda _: failover_servers.resetting, "tls"),
        (lambda _: failover_servers.closing, "tls"),
        (lambda _: failover_servers.plain_http, "tls"),
        (failover_servers.half_open, "tls"),
        (lambda context: failover_servers.half_open(context, 0.02), "tls"),
        (lambda context: failover_servers.after_request(context, failover_servers.never_responding), "answer"),
        (lambda context: failover_servers.after_request(context, failover_servers.dripping(ANSWER, 0.05)), "answer"),
        (lambda context: failover_servers.after_request(context, failover_servers.endless), "answer"),
        (lambda context: failover_servers.after_request(context, failover_servers.trickling), "answer"),
        (lambda context: failover_servers.after_request(context, failover_servers.cutting(b"")), "answer"),
        (lambda context: failover_servers.after_request(context, failover_servers.cutting(ANSWER[:-1])), "answer"),
        (lambda context: failover_servers.after_request(context, failover_servers.cutting(b"HTTP/1.1 200")), "answer"),
        (
            lambda context: failover_servers.after_request(context, failover_servers.cutting(b"SSH-2.0-OpenSSH_9\r\n")),
            "answer",
        ),
    ],
)
def test_each_server_fault_fails_within_the_timeout_and_reports_the_failed_stage(
    authority: Authority, certified: ssl.SSLContext, behave: Callable[[ssl.SSLContext], Behaviour], stage: str
) -> None:
    def failure_with(timeout: float) -> tuple[str, bool]:
        error = request_error(behave(certified), authority, timeout)
        return error.stage, bool(error.why)

    assert with_growing_timeouts(failure_with, (stage, True)) == (stage, True)


def test_a_stopped_process_accepts_connections_and_times_out(authority: Authority) -> None:
    def failure_with(timeout: float) -> tuple[str, str]:
        with failover_servers.frozen() as port, in_time(), pytest.raises(UnreachableError) as caught:
            ask(port, authority, timeout=timeout)
        return caught.value.stage, caught.value.why

    expected = ("tls", "no answer in time")
    assert with_growing_timeouts(failure_with, expected) == expected


def test_connecting_to_a_host_that_drops_packets_times_out() -> None:
    with socket.socket() as full, in_time(), pytest.raises(UnreachableError) as caught:
        full.bind(("127.0.0.1", 0))
        full.listen(0)
        # With a full queue, the kernel drops new connections.
        waiting = [socket.socket() for _ in range(3)]
        for sock in waiting:
            sock.setblocking(False)
            sock.connect_ex(full.getsockname())
        try:
            Connection("127.0.0.1", full.getsockname()[1], NAME, ssl.create_default_context(), TIMEOUT)
        finally:
            for sock in waiting:
                sock.close()
    assert (caught.value.stage, caught.value.why) == ("connect", "no answer in time")


def test_a_closed_port_is_refused_at_once(authority: Authority) -> None:
    port = failover_servers.free_port(["127.0.0.1"])
    with in_time(), pytest.raises(UnreachableError) as caught:
        ask(port, authority)
    assert (caught.value.stage, caught.value.why) == ("connect", "connection refused")


def test_an_invalid_host_name_is_a_connection_error(authority: Authority) -> None:
    with pytest.raises(UnreachableError) as caught:
        ask(443, authority, address=f"{'x' * 64}.test")
    assert caught.value.stage == "connect"


def test_a_hanging_dns_resolver_causes_a_timeout(authority: Authority, monkeypatch: pytest.MonkeyPatch) -> None:
    def hang(*_: object, flags: int = 0, **__: object) -> list[object]:
        if flags & socket.AI_NUMERICHOST:
            raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")
        stopped.wait(failover_servers.HANG_SECONDS)
        return []

    with TcpServer(failover_servers.silent) as server:
        stopped = server.stopped
        monkeypatch.setattr(socket, "getaddrinfo", hang)
        with in_time(), pytest.raises(UnreachableError) as caught:
            ask(443, authority, address="dyndns.test", timeout=TIMEOUT)
    assert (caught.value.stage, caught.value.why) == ("connect", "no answer in time")


def test_all_addresses_of_a_name_are_tried(
    authority: Authority, certified: ssl.SSLContext, monkeypatch: pytest.MonkeyPatch
) -> None:
    with TcpServer(failover_servers.responding(certified, lambda _: ANSWER)) as server:
        closed_port = failover_servers.free_port(["127.0.0.1"])
        found = [(socket.AF_INET, socket.SOCK_STREAM, 6, "", ("127.0.0.1", port)) for port in (closed_port, server.port)]
        monkeypatch.setattr(socket, "getaddrinfo", lambda *_, **__: found)
        assert ask(443, authority, address="dyndns.test").status == 200


def test_a_complete_response_ends_the_request_although_the_connection_stays_open(
    authority: Authority, certified: ssl.SSLContext
) -> None:
    for text in (ANSWER, b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n"):
        with TcpServer(failover_servers.after_request(certified, failover_servers.lingering(text))) as server:
            assert ask(server.port, authority).status == 200


def test_responses_have_a_maximum_size(authority: Authority, certified: ssl.SSLContext) -> None:
    body = "x" * (MAX_RESPONSE - 1024)
    with TcpServer(failover_servers.responding(certified, lambda _: failover_servers.http(200, body))) as server:
        assert ask(server.port, authority).body == body.encode()
    error = request_error(
        failover_servers.responding(certified, lambda _: failover_servers.http(200, "x" * MAX_RESPONSE)), authority
    )
    assert error.why == "a response of more than 256 kB"


# --- certificates


def test_an_expired_certificate_is_refused(authority: Authority) -> None:
    expired = authority.context(NAME, left=datetime.timedelta(hours=-1))
    error = request_error(failover_servers.responding(expired, lambda _: ANSWER), authority)
    assert (error.stage, error.why) == ("tls", "certificate: certificate has expired")


def test_a_certificate_for_another_name_is_refused(authority: Authority) -> None:
    other = authority.context("other.test")
    error = request_error(failover_servers.responding(other, lambda _: ANSWER), authority)
    assert error.stage == "tls"
    assert NAME in error.why


def test_a_certificate_for_the_address_only_is_refused(authority: Authority) -> None:
    other = authority.context("127.0.0.1")
    assert request_error(failover_servers.responding(other, lambda _: ANSWER), authority).stage == "tls"


def test_a_certificate_of_another_authority_is_refused(
    authority: Authority, tmp_path_factory: pytest.TempPathFactory
) -> None:
    other_ca = Authority(tmp_path_factory.mktemp("other"), "other CA").context(NAME)
    error = request_error(failover_servers.responding(other_ca, lambda _: ANSWER), authority)
    assert (error.stage, error.why) == ("tls", "certificate: unable to get local issuer certificate")


@pytest.mark.filterwarnings("ignore:ssl.TLSVersion:DeprecationWarning")
def test_tls_before_version_1_2_is_refused(authority: Authority) -> None:
    old = authority.context(NAME)
    old.minimum_version, old.maximum_version = ssl.TLSVersion.TLSv1, ssl.TLSVersion.TLSv1_1
    old.set_ciphers("ALL:@SECLEVEL=0")
    assert request_error(failover_servers.responding(old, lambda _: ANSWER), authority).stage == "tls"


# --- invalid requests


def test_a_token_with_a_line_break_is_not_sent(authority: Authority, certified: ssl.SSLContext) -> None:
    with TcpServer(failover_servers.responding(certified, lambda _: ANSWER)) as server:
        connection = Connection("127.0.0.1", server.port, NAME, tls_context(authority.ca_file), GENEROUS_TIMEOUT)
        with in_time(), pytest.raises(UnreachableError):
            connection.request("GET", "/v1/x", {"X-Vault-Token": "a\r\nX-Other: b"})
    assert server.requests == []


def test_no_file_descriptor_stays_open(authority: Authority, certified: ssl.SSLContext) -> None:
    """A run makes hundreds of connections in three minutes."""
    expired = authority.context(NAME, left=datetime.timedelta(hours=-1))
    ways = [
        failover_servers.responding(certified, lambda _: ANSWER),
        failover_servers.responding(expired, lambda _: ANSWER),
        failover_servers.resetting,
        failover_servers.after_request(certified, failover_servers.cutting(b"HTTP/1.1")),
    ]

    def ask_all() -> None:
        for behave in ways:
            with TcpServer(behave) as server:
                for _ in range(5):
                    with suppress(UnreachableError):
                        ask(server.port, authority)

    def left() -> int:
        return len(list(Path(f"/proc/{os.getpid()}/fd").iterdir()))

    ask_all()
    before = left()
    ask_all()
    eventually(lambda: left() <= before)  # the threads of the server close theirs later


@pytest.mark.parametrize("dead", ["::1", "127.0.0.2"])
def test_an_address_that_drops_packets_leaves_time_for_the_others(
    dead: str, authority: Authority, certified: ssl.SSLContext, monkeypatch: pytest.MonkeyPatch
) -> None:
    resolve, tried = socket.getaddrinfo, []

    class Dropping(socket.socket):
        def connect(self, where: Any) -> None:
            tried.append((where[0], self.gettimeout()))
            if where[0] == dead:
                raise TimeoutError
            super().connect(where)

    with TcpServer(failover_servers.responding(certified, lambda _: ANSWER)) as server:
        found = [each for address in (dead, "127.0.0.1") for each in resolve(address, server.port, type=socket.SOCK_STREAM)]
        monkeypatch.setattr(socket, "getaddrinfo", lambda *_, **__: found)
        monkeypatch.setattr(socket, "socket", Dropping)
        assert ask(server.port, authority, address=NAME).status == 200
    assert [address for address, _ in tried] == (["127.0.0.1"] if ":" in dead else [dead, "127.0.0.1"])
    assert tried[0][1] <= GENEROUS_TIMEOUT / 2
