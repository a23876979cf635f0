"""Damaged files and unexpected errors: the node stays sealed and says why, or the program ends."""

import http.server
import json
import socketserver
import threading
from collections.abc import Iterator
from typing import Any

import pytest

from testkit.local.auto_unseal import ADDRESSES, Site, Sites, sites_with_keys
from testkit.waiting import wait_for

pytestmark = pytest.mark.long


class SealedServer(socketserver.ThreadingUnixStreamServer):
    """A mock sealed server with a threshold of 2 of 3 shares. It sends `answer` in response to every request."""

    daemon_threads = True
    answer: dict[str, Any]


class _Handler(http.server.BaseHTTPRequestHandler):
    server: SealedServer

    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps(self.server.answer).encode())

    def log_message(self, *_: object) -> None:
        pass


@pytest.fixture
def sites(tmp_path) -> Iterator[Sites]:
    with sites_with_keys(tmp_path) as sites:
        yield sites


@pytest.fixture
def server(sites, tmp_path) -> Iterator[SealedServer]:
    """A mock server for n1, which has all the files that it needs to request its key."""
    site, log = sites["n1"], tmp_path / "n1/raft/raft/raft.db"
    log.parent.mkdir(parents=True)
    log.write_text("CurrentTerm")
    (log.parents[1] / "vault.db").write_text("core/keyring")
    (site.state / "allowed").touch()
    shares = [{"fingerprint": site.key["fingerprint"], "message": "gQ=="}] * 3
    (site.directory / "bundle").write_text(json.dumps({"threshold": 2, "shares": shares}))
    with SealedServer(str(tmp_path / "n1/bao.sock"), _Handler) as server:
        server.answer = {"sealed": True, "t": 2, "n": 3}
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def sealed_reason(site: Site) -> str:
    """Start `auto-unseal watch`, wait until it logs why the node stays sealed, and return the first line of `status`."""
    site.start("watch")
    wait_for(lambda: "stays sealed" in site.log("watch"), 60, lambda: site.log("watch"))
    wait_for(lambda: "no reason yet" not in site.run("status").stdout, 60)
    return site.run("status").stdout.splitlines()[0]


@pytest.mark.parametrize(
    ("name", "content"),
    [
        ("recovery", '{"format": 1, "time": "2026-'),
        ("recovery", '{"format": 1}'),
        ("runtime/unsealed.json", ""),
        ("state/key.json", "\0\0\0"),
        ("bundle", '{"threshold": 2}'),
    ],
)
def test_a_damaged_file_keeps_the_node_sealed_and_is_reported(sites, server, name, content):
    file = sites["n1"].directory / name
    file.write_text(content)
    before = sites.releases("n1")

    assert f"n1 stays sealed. {file} is damaged" in sealed_reason(sites["n1"])
    assert sites.releases("n1") == before


@pytest.mark.parametrize("name", ["recovery", "state/raft.json"])
def test_member_with_a_damaged_state_file_returns_503_to_membership_queries(sites, name):
    (sites["n2"].directory / name).write_text("{")

    assert sites["n2"].ask(ADDRESSES["n1"], "GET", "/member") == 503
    assert f"{name} is damaged" in sites["n2"].log("serve")


def test_a_node_without_its_database_does_not_decrypt_its_key(sites, server, tmp_path):
    (tmp_path / "n1/raft/vault.db").unlink()
    before = sites.releases("n1")

    sites["n1"].start("watch")

    wait_for(lambda: "It cannot use its data" in sites["n1"].log("watch"), 60, sites.logs)
    assert sites.releases("n1") == before


def test_damaged_unseal_counter_file_is_reported(sites, server):
    site, report = sites["n1"], sites["n1"].directory / "runtime/report.json"
    (site.state / "unseals.json").write_text("{")

    site.start("watch")

    wait_for(report.exists, 60, sites.logs)
    assert "unseals.json is damaged" in report.read_text()


def test_the_status_of_a_sealed_node_names_the_cause(sites, server):
    server.answer |= {"t": 4, "n": 5}

    assert "n1 stays sealed. The server needs 4 of 5 shares" in sealed_reason(sites["n1"])


def test_an_unexpected_error_in_a_thread_ends_the_watch_process(sites, server):
    server.answer |= {"t": 4, "Gauges": [{"without": "a name"}]}

    sites["n1"].start("watch")

    assert sites["n1"].processes["watch"].wait(120) != 0
    assert "KeyError" in sites["n1"].log("watch")
