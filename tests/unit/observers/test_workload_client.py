"""The load program against a TLS server: its requests and results."""

import http.client
import http.server
import json
import socket
import ssl
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from itertools import pairwise
from typing import Any

import pytest

from testkit.authority import Authority
from testkit.lab.history_gaps import unread
from testkit.lab.request_history import Request, parse, violations
from testkit.on_hosts import workload_client
from testkit.on_hosts.workload_client import KEYS, Lane, Result, Workload, keys
from testkit.tls_services import context_of, serving

NAME = "localhost"


class Secrets(http.server.BaseHTTPRequestHandler):
    """A mock secret store. It first sends the faulty responses in `server.faulty_responses`, and then correct ones."""

    protocol_version = "HTTP/1.1"
    server: MockStore

    def do_PUT(self) -> None:
        self.server.kept[self.path] = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self._answer(204)

    def do_GET(self) -> None:
        kept = self.server.kept.get(self.path)
        self._answer(200 if kept else 404, json.dumps({"data": kept}).encode())

    def log_message(self, format: str, *args: object) -> None:
        pass

    def _answer(self, status: int, body: bytes = b"") -> None:
        if self.server.faulty_responses:
            status, body = self.server.faulty_responses.pop(0)
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        if self.server.closes:
            self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(body)


class MockStore(http.server.ThreadingHTTPServer):
    closes = False

    def __init__(self, context: ssl.SSLContext, ca: str) -> None:
        super().__init__(("127.0.0.1", 0), Secrets)
        self.ca = ca
        self.kept: dict[str, object] = {}
        self.faulty_responses: list[tuple[int, bytes]] = []
        self.socket = context.wrap_socket(self.socket, server_side=True)


@pytest.fixture(scope="module")
def authority(tmp_path_factory: pytest.TempPathFactory) -> Authority:
    return Authority(tmp_path_factory.mktemp("authority"))


@pytest.fixture
def service(authority: Authority) -> Iterator[MockStore]:
    with serving(MockStore(context_of(authority, NAME), authority.ca_file.read_text())) as server:
        yield server


@pytest.fixture(autouse=True)
def short_retry_delay(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("testkit.on_hosts.workload_client.RETRY_AFTER", 0.05)


def workload(service: MockStore, *labels: str, **settings: Any) -> Workload:
    lanes = [
        {"label": label, "host": NAME, "port": service.server_address[1], "address": "127.0.0.1", **settings}
        for label in labels
    ]
    return Workload(lanes=lanes, ca=service.ca, path="mine", token="the user's", rate=50.0, timeout=60.0)


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port: int = listener.getsockname()[1]
    return port


@pytest.fixture
def lane(service: MockStore) -> Lane:
    return workload(service, "one").lanes[0]


@pytest.fixture
def recorded_results(capsys: pytest.CaptureFixture[str]) -> Callable[[], list[Request]]:
    def read() -> list[Request]:
        return parse(capsys.readouterr().out.splitlines())

    return read


def test_a_retry_writes_a_new_value(service: MockStore, lane: Lane, recorded_results: Callable[[], list[Request]]) -> None:
    service.faulty_responses = [(404, b""), (500, b"")]
    lane.work(0)
    first, second = (each for each in recorded_results() if each.kind == "write")
    assert (first.outcome, second.outcome, second.retry) == ("unknown", "done", True)
    assert first.value != second.value


@pytest.mark.parametrize("lanes", range(1, 15))
def test_retrying_clients_read_every_key_and_read_back_their_own_writes(lanes: int, monkeypatch: pytest.MonkeyPatch) -> None:
    asked: list[tuple[str, str]] = []

    def answer(lane: Lane, kind: str, key: str, value: str | None, **_: object) -> Result:
        asked.append((kind, key))
        return Result(lane.label, kind, key, value, 0.0, outcome="done")

    monkeypatch.setattr(Lane, "_request", answer)
    places = [{"label": f"lane{number}", "host": NAME, "port": 1} for number in range(lanes)]
    common = Workload(lanes=places, ca="", path="", token="", rate=1.0, timeout=1.0)

    for turn in range(2 * len(common.keys)):
        common.lanes[0].work(turn)

    everything = set(keys(lane.label for lane in common.lanes))
    assert len(everything) == lanes * KEYS
    assert {key for kind, key in asked if kind == "read"} == everything
    right_after = {key for (kind, key), other in pairwise(asked) if kind == "write" and other == ("read", key)}
    assert right_after >= set(keys(["lane0"]))


class Register:
    """An in-memory store: each request takes effect at once, and the last writes can be undone.

    Args:
        outage: number of acknowledged writes before one gets no response and the last ones are lost.
        lost: number of lost writes.
    """

    def __init__(self, outage: int = -1, lost: int = 0) -> None:
        self.history: list[Request] = []
        self._kept: dict[str, str | None] = {}
        self._before: list[tuple[str, str | None]] = []
        self._outage = outage
        self._lost = lost

    def answer(self, lane: Lane, kind: str, key: str, value: str | None, **how: Any) -> Result:
        now, outcome = float(len(self.history)), "done"
        if kind == "read":
            value = self._kept.get(key)
        elif len(self._before) == self._outage:
            outcome, self._outage = "unknown", -1
            self.take_back(self._lost)
        else:
            self._before.append((key, self._kept.get(key)))
            self._kept[key] = value
        self.history.append(Request(lane.label, kind, key, value, now, now + 0.5, outcome, **how))
        return Result(lane.label, kind, key, value, now, now + 0.5, outcome)

    def take_back(self, count: int) -> None:
        for _ in range(count):
            key, value = self._before.pop()
            self._kept[key] = value

    def judged(self, monkeypatch: pytest.MonkeyPatch, *patient: bool, turns: int, lost: int = 0, more: int = 0) -> list[str]:
        """Run lanes, lose writes, run the lanes again, and read all keys. Return the violations."""
        ask: Any = lambda lane, *what, **how: self.answer(lane, *what, **how)  # noqa: E731, PLW0108  # bound to its lane
        monkeypatch.setattr(Lane, "_request", ask)
        monkeypatch.setattr("testkit.on_hosts.workload_client.RETRY_AFTER", 0)
        monkeypatch.setattr(ssl, "create_default_context", lambda **_: None)  # slow, and not needed here
        lanes = [{"label": f"{number}", "host": NAME, "port": 1, "patient": each} for number, each in enumerate(patient)]
        common = Workload(lanes=lanes, ca="", path="", token="", rate=1.0, timeout=1.0)
        for turn in range(turns + more):
            if turn == turns:
                self.take_back(lost)
            for lane in common.lanes:
                lane.work(turn)
        for lane in common.lanes:
            if lane.patient:
                lane.read_all(0.0)
        return [violation.kind for violation in violations(self.history)]


LANES = [(True,), (True, False), (True, True, False, False)]


@pytest.mark.parametrize("patient", LANES)
@pytest.mark.parametrize("more", [1, KEYS - 1, 12])
def test_lost_writes_are_found(monkeypatch: pytest.MonkeyPatch, patient: tuple[bool, ...], more: int) -> None:
    for turns in range(10, 10 + KEYS):
        assert Register().judged(monkeypatch, *patient, turns=turns, more=more) == []
        for lost in (1, 2, 3, 5, 9):
            found = Register().judged(monkeypatch, *patient, turns=turns, lost=lost, more=more)
            assert found, f"{lost} after turn {turns}"


@pytest.mark.parametrize("patient", LANES)
def test_writes_lost_during_an_outage_are_found(monkeypatch: pytest.MonkeyPatch, patient: tuple[bool, ...]) -> None:
    for outage in range(10, 10 + KEYS * len(patient)):
        assert Register(outage).judged(monkeypatch, *patient, turns=24) == []
        for lost in (1, 2, 3, 5, 9):
            assert Register(outage, lost).judged(monkeypatch, *patient, turns=24), f"{lost} after write {outage}"


def test_a_key_is_only_overwritten_after_a_successful_read(
    service: MockStore, lane: Lane, recorded_results: Callable[[], list[Request]]
) -> None:
    service.faulty_responses = [(503, b""), (503, b"")]
    lane.work(0)
    assert [(each.kind, each.outcome, each.retry) for each in recorded_results()] == [
        ("read", "refused", False), ("read", "refused", True), ("read", "done", False)]  # fmt: skip


def test_at_the_end_every_key_is_read_by_retrying_clients(
    service: MockStore, recorded_results: Callable[[], list[Request]]
) -> None:
    both = workload(service, "one", "other")
    both.end()
    assert both.run() == []
    history = recorded_results()
    assert unread(history, ["one", "other"], keys(["one", "other"])) == []
    assert len(history) == 2 * 2 * KEYS


def test_final_verification_times_out_if_the_server_is_down(
    lane: Lane, recorded_results: Callable[[], list[Request]]
) -> None:
    lane._port = free_port()
    lane.read_all(time.monotonic())
    assert {(each.key, each.last, each.outcome) for each in recorded_results()} == {("one-0", True, "refused")}


def test_a_client_reconnects_with_the_same_address_and_timeout(
    service: MockStore, lane: Lane, recorded_results: Callable[[], list[Request]], monkeypatch: pytest.MonkeyPatch
) -> None:
    made: list[tuple[tuple[str, int], float | None]] = []
    connect = socket.create_connection

    def watched(address: tuple[str, int], timeout: float | None = None, *more: Any, **named: Any) -> socket.socket:
        made.append((address, timeout))
        return connect(address, timeout, *more, **named)

    monkeypatch.setattr(socket, "create_connection", watched)
    service.closes = True
    lane.work(0)
    assert [each.outcome for each in recorded_results()] == ["done"] * 3
    assert made == [(("127.0.0.1", service.server_address[1]), 60.0)] * 3


def test_a_client_keeps_its_connection_and_never_reconnects_implicitly(service: MockStore, lane: Lane) -> None:
    lane.work(0)
    connection = lane._connection
    lane.work(1)
    assert connection is not None
    assert lane._connection is connection
    connection.close()
    with pytest.raises(http.client.NotConnected):
        connection.request("GET", "/")


@pytest.mark.parametrize("body", [b'{"data": {}}', b'{"data": null}', b"[]", b"<html>", b""])
def test_a_response_without_a_value_is_a_consistency_violation(
    service: MockStore, lane: Lane, recorded_results: Callable[[], list[Request]], body: bytes
) -> None:
    service.faulty_responses = [(404, b""), (204, b""), (200, body)]
    lane.work(0)
    history = recorded_results()
    assert [each.outcome for each in history] == ["done"] * 3
    assert [violation.kind for violation in violations(history)] == ["invented"]


def test_a_failed_client_is_reported_and_the_others_continue(
    service: MockStore, recorded_results: Callable[[], list[Request]], monkeypatch: pytest.MonkeyPatch
) -> None:
    both = workload(service, "one", "other", patient=False)

    def break_down(turn: int) -> None:
        raise KeyError("value")

    def work_and_end(turn: int) -> None:
        Lane.work(both.lanes[1], turn)
        both.end()

    monkeypatch.setattr(both.lanes[0], "work", break_down)
    monkeypatch.setattr(both.lanes[1], "work", work_and_end)
    assert both.run() == ["one"]
    assert len(recorded_results()) > 1


def test_the_exit_status_shows_a_failed_client() -> None:
    task = {"lanes": [{"label": "one", "host": 5, "port": 1}], "ca": "", "path": "", "token": "", "rate": 1, "timeout": 1}
    ended = subprocess.run(
        [sys.executable, workload_client.__file__],
        input=json.dumps(task) + "\n",
        capture_output=True,
        text=True,
        check=False,
    )
    assert ended.returncode == 1
    assert "one broke down: " in ended.stderr
    assert "TypeError" in ended.stderr
