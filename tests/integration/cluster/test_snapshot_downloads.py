"""A node cannot step down while it sends a snapshot. The tests throttle a download from three real servers."""

import base64
import io
import json
import random
import select
import socket
import socketserver
import threading
from contextlib import ExitStack, suppress
from dataclasses import replace
from types import SimpleNamespace

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.budgets import budgets
from ansible_collections.egi.secrets.plugins.module_utils.budgets.settings import MB, Limits
from ansible_collections.egi.secrets.plugins.module_utils.common import background, json_files, snapshot_download
from ansible_collections.egi.secrets.plugins.module_utils.node_api import cluster
from ansible_collections.egi.secrets.plugins.module_utils.snapshots import snapshots
from ansible_collections.egi.secrets.plugins.plugin_utils import waiting
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.api.snapshot import download_snapshot
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Node
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import downloads, leadership
from testkit.local.cluster.three_nodes import PATIENCE, three_nodes
from testkit.local.servers import LOOPBACK
from testkit.paths import ROOT
from testkit.tls_services import serving
from testkit.waiting import wait_for

pytestmark = pytest.mark.long


class Throttle(socketserver.ThreadingTCPServer):
    """Relays connections to a port. The first long response is slowed to 1 kB a second, until `released` is set."""

    daemon_threads = True

    def __init__(self, target):
        super().__init__((LOOPBACK, 0), socketserver.BaseRequestHandler)
        self.target, self.reached, self.released = target, threading.Event(), threading.Event()

    def finish_request(self, request, client_address):
        with suppress(OSError), socket.socket() as onward:
            onward.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
            onward.connect((LOOPBACK, self.target))
            other, relayed, slow = {onward: request, request: onward}, 0, False
            while data := (ready := select.select(list(other), [], [])[0][0]).recv(100 if slow else 65536):
                other[ready].sendall(data)
                relayed += len(data)
                if relayed > 2 * MB and not self.reached.is_set():
                    self.reached.set()
                    slow = True
                slow = slow and not self.released.wait(0.1)


@pytest.fixture(scope="module")
def nodes(tmp_path_factory, authority, people):
    """A cluster whose snapshot is larger than the buffers of a connection."""
    with three_nodes(tmp_path_factory.mktemp("big"), authority, people) as running:
        root, noise = running.root(), random.Random(1)  # noqa: S311 - only to fill the database
        for number in range(40):
            root.write(f"secrets/test/big{number}", {"value": base64.b64encode(noise.randbytes(240_000)).decode()})
        root.write("sys/policies/acl/backup", {"policy": (ROOT / "files/policies/service-backup.hcl").read_text()})
        role = "auth/approle/role/backup"
        root.write(role, {"token_policies": [*root.read(role)["token_policies"], "backup"]})
        yield running


@pytest.fixture
def slow(nodes):
    """The settings of a host and the clients of a controller, which reach the active node through a throttle."""
    nodes.gate().succeeded()
    active, ca = nodes.cluster[nodes.active()], str(nodes.cluster.ca_file)
    with ExitStack() as stack:
        throttle = stack.enter_context(serving(Throttle(active.port)))
        stack.callback(throttle.released.set)
        url, settings = f"https://{active.fqdn}:{throttle.server_address[1]}", nodes.job_settings(active.name)
        members = tuple(replace(each, url=url) if each.name == active.name else each for each in settings.members)
        server = stack.enter_context(Server(Node(active.name, url, LOOPBACK), ca, 15.0, 1))
        server.act_with(nodes.ceremony.root_token())
        apis = [Api(Node(each.name, each.url, LOOPBACK), ca, 15.0) for each in members]

        def start(download):
            running = background.start(download)
            wait_for(lambda: throttle.reached.is_set() or running.done(), PATIENCE)
            assert throttle.reached.is_set(), running.result()
            return running

        yield SimpleNamespace(
            name=active.name,
            settings=replace(settings, members=members),
            server=server,
            apis=apis,
            start=start,
            release=throttle.released.set,
        )


def step_down_and_write(nodes, name):
    """Step down without looking for downloads, as a checker does. Return when the next active node accepts writes."""

    def term(node):
        with suppress(OSError):
            return json.loads(nodes.root(node).ask_leader(5)[1]).get("active_time")
        return None

    def serves():
        active = nodes.active_now()
        return active and term(active) not in (None, before) and nodes.try_write()

    before = term(name)
    nodes.root(name).write("sys/step-down", {})
    wait_for(serves, 60, lambda: "No node serves.")


def test_a_backup_gives_way_to_a_step_down(nodes, slow, tmp_path):
    taking = slow.start(lambda: cluster.take(slow.settings, tmp_path / "snap"))

    step_down_and_write(nodes, slow.name)

    taken = taking.result(PATIENCE)
    assert (taken["node"], taken["index"]) == (nodes.active(), snapshots.check(tmp_path / "snap"))


def test_the_controllers_download_gives_way_to_a_step_down(nodes, slow, tmp_path):
    with (tmp_path / "snap").open("wb") as file:
        downloading = slow.start(lambda: download_snapshot(slow.server, slow.apis, file))

        step_down_and_write(nodes, slow.name)

        downloading.result(PATIENCE)
    assert snapshots.check(tmp_path / "snap")
    assert slow.server.node.name == nodes.active()


@pytest.fixture
def limits(slow, tmp_path):
    (tmp_path / "budgets").mkdir()
    sizes = dict.fromkeys(("person", "vo", "hourly", "largest", "audit", "reserve"), MB)
    places = dict.fromkeys(("data_dir", "socket", "state", "metrics"), tmp_path) | {"audit_file": tmp_path / "audit.log"}
    return Limits(slow.name, 600, exceptions={}, audit_days=1, **sizes, **places)


def test_the_quota_count_gives_way_to_a_step_down_without_an_alarm(nodes, slow, limits):
    counting = slow.start(lambda: budgets.run(slow.settings, limits))

    step_down_and_write(nodes, slow.name)

    assert counting.result(PATIENCE) == 0


def test_the_quota_count_is_more_patient_in_its_next_run(slow, limits, monkeypatch):
    connection = cluster._connection

    def to_a_slow_server(settings, member, timeout):
        if timeout == snapshot_download.PATIENCE[0]:
            raise TimeoutError
        return connection(settings, member, timeout)

    monkeypatch.setattr(cluster, "_connection", to_a_slow_server)
    monkeypatch.setattr(snapshot_download, "_POLL_INTERVAL", 0.01)

    assert budgets.run(slow.settings, limits) == 0
    assert "stops" not in json_files.read(limits.report_file("budgets"))
    slow.release()
    assert budgets.run(slow.settings, limits) == 0
    assert "stops" in json_files.read(limits.report_file("budgets"))


def test_a_playbook_does_not_step_down_into_a_download(nodes, slow, monkeypatch):
    slow.start(lambda: slow.server.download(snapshot_download.PATH, io.BytesIO()))
    monkeypatch.setattr(leadership, "_DOWNLOAD_TIMEOUT", 0.0)

    refused = nodes.run("step_down", node=slow.name).refused()

    assert f"{slow.name} is still sending a snapshot to {LOOPBACK}:" in refused
    assert "ss --kill" in refused
    assert "/v1/" not in refused
    assert nodes.active() == slow.name
    assert nodes.try_write()


def test_a_playbook_steps_down_when_the_download_has_ended(nodes, slow, monkeypatch):
    downloading = slow.start(lambda: slow.server.download(snapshot_download.PATH, io.BytesIO()))
    running = downloads.running

    def look_and_release(server):
        found = running(server)
        slow.release()
        return found

    monkeypatch.setattr(downloads, "running", look_and_release)
    monkeypatch.setattr(waiting, "FIRST_REPORT_DELAY", 0.0)

    result = nodes.run("step_down", node=slow.name).succeeded()

    assert f"at most 300 s: {slow.name} is sending a snapshot" in result.output
    assert result["leader"] != slow.name
    downloading.result(PATIENCE)


def test_an_operator_with_the_policy_of_an_earlier_release_can_step_down(nodes, slow):
    path = "sys/policies/acl/operator"
    policy = nodes.root().read(path)["policy"]
    nodes.root().write(path, {"policy": policy.replace("sys/in-flight-req", "sys/nothing")})
    try:
        assert nodes.run("step_down", node=slow.name).succeeded()["leader"] != slow.name
    finally:
        nodes.root().write(path, {"policy": policy})
