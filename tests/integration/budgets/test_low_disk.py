"""An active node steps down when it is low on disk space. The tests use three servers."""

import json
import time
from dataclasses import dataclass

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.budgets import budgets, disks, settings
from ansible_collections.egi.secrets.plugins.module_utils.budgets.api import QuotaApi
from ansible_collections.egi.secrets.plugins.module_utils.budgets.settings import MB, Limits
from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.node.takeover_record import PATH, Position, Record
from ansible_collections.egi.secrets.plugins.module_utils.node_api.settings import Member, Settings
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server as Client
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from testkit.authority import Authority
from testkit.local.configured import Configured, declared
from testkit.local.servers import LOOPBACK, Cluster
from testkit.unit.node_reports import limit_findings
from testkit.waiting import wait_for

pytestmark = pytest.mark.long

NODES = ("one", "two", "three")
RESERVE, PLENTY = 100 * MB, 1000 * MB
LOCK = "operations/data/lock/run"


@dataclass
class Nodes:
    server: Configured
    known: Settings
    free: dict[str, int]

    def client(self, name="one"):
        client = Client(self.server.cluster[name].node, str(self.server.cluster.ca_file), 30.0, 4)
        client.act_with(Secret(self.server.root))
        return client

    def check(self, *names):
        """Run the job on these nodes, and return the last report."""
        for name in names:
            home = self.server.cluster[name].directory
            sizes = dict.fromkeys(("person", "vo", "hourly", "largest", "audit"), MB)
            places = dict.fromkeys(("data_dir", "socket", "state", "metrics"), home) | {"audit_file": home / "audit.log"}
            limits = Limits(name, 15, exceptions={}, reserve=RESERVE, audit_days=1, **sizes, **places)
            failed = budgets.run(self.known, limits)
            report = json.loads(limits.report_file("budgets").read_text())
            assert not failed, report
        return report

    def healthy(self):
        peers = self.client().read("sys/storage/raft/autopilot/state")["servers"]
        return {name for name, peer in peers.items() if peer["healthy"] and peer["status"] in ("leader", "voter")}

    def unseal(self, name):
        self.client(name).write("sys/unseal", {"key": self.server.share})

    def active(self):
        apis = [QuotaApi(self.known, member) for member in self.known.members]
        return [api.node for api in apis if api.leader().get("is_self")]


@pytest.fixture(scope="module")
def started(tmp_path_factory):
    home = tmp_path_factory.mktemp("disks")
    cluster = Cluster(home, list(NODES), Authority(home), patience=3)
    with Configured.running(cluster) as server:
        wanted = declared(server.provider, budgets=True, services=[{"name": "backup", "addresses": [LOOPBACK]}])
        server.run(wanted | {"roles": [role for role in wanted["roles"] if role["name"] != "backup"]}).succeeded()
        root, role = server.client(), "auth/approle/role/backup"
        (home / "approle").mkdir()
        (home / "approle/role-id").write_text(root.read(f"{role}/role-id")["role_id"])
        (home / "approle/secret-id").write_text(root.write(f"{role}/secret-id", {})["data"]["secret_id"])
        members = tuple(Member(server.name, server.url, LOOPBACK) for server in cluster.servers)
        nodes = Nodes(server, Settings("one", home, home, home, 1, 1, 1, 1, 1, members, directory=home), {})
        for name in NODES:
            (cluster[name].directory / "budgets").mkdir()
            wait_for(lambda name=name: nodes.client(name).request("GET", "sys/seal-status")["initialized"], 120)
            nodes.unseal(name)
        yield nodes


@pytest.fixture
def nodes(started, monkeypatch):
    """A cluster in which `one` is low on disk space, and nothing prevents its step-down."""
    monkeypatch.setattr(settings, "free", lambda path: started.free[path.name])
    wait_for(lambda: started.healthy() == set(NODES), 120)
    started.free = dict.fromkeys(NODES, PLENTY)
    started.check(*NODES)
    started.free["one"] = RESERVE - 1
    return started


def assert_no_step_down(nodes, name="one"):
    """Assert that writes are blocked and the node stays active. Return the message in the status."""
    report = nodes.check(name)
    assert (report["everybody"], nodes.active()) == (True, [name])
    jobs = {"budgets": report, "audit-limit": {"checked": time.time()}}
    (finding,) = limit_findings({name: {"now": time.time(), "limits": jobs}}, has_leader=True)
    return finding.what


@pytest.mark.parametrize("free", [RESERVE - 1, RESERVE + 1])
def test_no_step_down_if_another_node_lacks_disk_space(nodes, free):
    nodes.free["three"] = free
    nodes.check("three")
    assert "three has not reported enough free space" in assert_no_step_down(nodes)


@pytest.mark.parametrize("content", [{"until": 2**33}, {"of": "another release"}])
def test_no_step_down_while_a_run_holds_the_lock(nodes, content):
    nodes.client().write(LOCK, {"data": content})
    message = assert_no_step_down(nodes)
    nodes.client().write(LOCK, {"data": {"until": 1}})
    assert "holds the lock" in message


def test_no_step_down_if_a_standby_cannot_take_over(nodes):
    nodes.client().write(PATH, Record({"three": Position(1, 2)}).request_body())
    message = assert_no_step_down(nodes)
    nodes.client().write(PATH, {"data": {"record": Record().text()}})
    assert "three cannot become active, because it has missed a rotation" in message


def test_a_low_standby_blocks_writes_only_while_the_other_one_has_long_been_down(nodes, monkeypatch):
    def is_blocked(free):
        nodes.free |= {"one": PLENTY, "two": free}
        (nodes.server.cluster["one"].directory / "budgets/tally.db").unlink()  # an idle job would decide nothing
        return nodes.check("two", "one")["everybody"]

    nodes.server.cluster["three"].kill()
    wait_for(lambda: "three" not in nodes.healthy(), 120)
    blocked = {"just down": is_blocked(RESERVE - 1)}
    monkeypatch.setattr(disks, "_ABSENT_AFTER", 0)
    blocked |= {"only absent": is_blocked(PLENTY), "absent and low": is_blocked(RESERVE - 1)}
    nodes.server.cluster["three"].start()
    nodes.server.cluster["three"].wait_for_port()
    nodes.unseal("three")
    wait_for(lambda: "three" in nodes.healthy(), 120)
    blocked["back"] = is_blocked(RESERVE - 1)

    assert blocked == {"just down": False, "only absent": False, "absent and low": True, "back": False}


def test_no_step_down_if_the_takeover_record_cannot_be_read(nodes, monkeypatch):
    ask = QuotaApi.ask

    def fail_for_the_record(api, method, path, body=None):
        if path == PATH:
            raise BackupError("HTTP 500")
        return ask(api, method, path, body)

    monkeypatch.setattr(QuotaApi, "ask", fail_for_the_record)
    assert "HTTP 500" in assert_no_step_down(nodes)


def test_no_step_down_during_a_rekey(nodes):
    nodes.client().write("sys/rotate/root/init", {"secret_shares": 1, "secret_threshold": 1})
    message = assert_no_step_down(nodes)
    nodes.client().delete("sys/rotate/root/init")
    assert "a rekey is in progress" in message


def test_no_step_down_if_another_node_is_down(nodes):
    nodes.server.cluster["two"].kill()
    wait_for(lambda: "two" not in nodes.healthy(), 120)
    nodes.server.cluster["two"].start()
    nodes.server.cluster["two"].wait_for_port()
    assert nodes.check("two")["told"] == {}, "a sealed node tells nothing, and its job does not fail"
    message = assert_no_step_down(nodes)
    nodes.unseal("two")
    assert "two is not a healthy voter" in message


def test_a_step_down_blocks_no_writes_and_happens_at_most_once_an_hour(nodes):
    default = nodes.client().read("sys/policies/acl/default")
    assert "everybody" not in nodes.check("one")
    wait_for(lambda: nodes.active() in (["two"], ["three"]), 120)
    (second,) = nodes.active()
    assert Configured.is_active(nodes.client(second))  # waits for the election
    wait_for(lambda: nodes.client().request("GET", "sys/leader").get("leader_address"), 120)
    assert nodes.check("one", second)["everybody"] is False
    assert nodes.client(second).read("sys/policies/acl/default") == default

    nodes.free |= {"one": PLENTY, second: RESERVE - 1}
    nodes.check("one")
    assert "in the last hour" in assert_no_step_down(nodes, second)
