"""If a join by API races with retry_join, the node later stores a new key without the new threshold and share count."""

import http.client
import http.server
import json
import shlex
import ssl
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

import jinja2
import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Transport
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import unseal_attempt, unseal_waits
from testkit.authority import Authority
from testkit.local.cluster.ceremony import Ceremony, wait_for_challenge
from testkit.local.cluster.rekey import STEPS, Rekey
from testkit.local.plugins import Result
from testkit.local.servers import LOOPBACK, Cluster, Server
from testkit.paths import ROOT
from testkit.pgp_homes import PgpHome
from testkit.tls_services import serving
from testkit.waiting import wait_for

pytestmark = pytest.mark.long

DELAY = 1.8  # seconds; retry_join then waits two more


class DelayingProxy(http.server.ThreadingHTTPServer):
    """Forwards the requests of retry_join to a server, and delays the responses. `asked` is set during the delay."""

    def __init__(self, target: Server) -> None:
        super().__init__((LOOPBACK, 0), _Delaying)
        self.target, self.asked = target, threading.Event()

    def await_request(self) -> None:
        self.asked.clear()
        assert self.asked.wait(60)


class _Delaying(http.server.BaseHTTPRequestHandler):
    server: DelayingProxy

    def do_PUT(self) -> None:
        trust = ssl.create_default_context(cafile=self.server.target.ca_file)
        trust.check_hostname = False
        onward = http.client.HTTPSConnection(LOOPBACK, self.server.target.port, context=trust, timeout=20)
        with suppress(OSError):
            onward.request("PUT", self.path, self.rfile.read(int(self.headers["Content-Length"])))
            response = onward.getresponse()
            content = response.read()
            if response.status == 200 and self.path.endswith("/challenge"):
                self.server.asked.set()
                time.sleep(DELAY)
            self.send_response(response.status)
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)
        onward.close()

    def log_message(self, *_: object) -> None:
        pass


@contextmanager
def before_the_last_share(ceremony: Ceremony) -> Iterator[None]:
    """n1 is active, n2 has Alice's share, and the response to its retry_join is delayed."""
    n1, n2 = ceremony.cluster["n1"], ceremony.cluster["n2"]
    with serving(DelayingProxy(n1)) as late:
        file = n2.directory / "server.hcl"
        file.write_text(file.read_text().replace(f"https://{LOOPBACK}:{n1.port}", f"http://{LOOPBACK}:{late.server_port}"))
        ceremony.cluster.start()
        ceremony.init().succeeded()
        for number in (1, 2):
            ceremony.api(n1).submit_share(ceremony.clear_share(number), 15.0)
        wait_for_challenge(ceremony, n2)
        ceremony.api(n2).submit_share(ceremony.clear_share(1), 5.0)
        late.await_request()
        yield
        wait_for(lambda: not ceremony.api(n2).seal_status().sealed, 60, n2.journal)
        ceremony.await_voters()


@pytest.fixture
def pair(tmp_path: Path, authority: Authority, people: dict[str, PgpHome]) -> Iterator[Ceremony]:
    """Two servers that are not started."""
    cluster = Cluster(tmp_path / "servers", ["n1", "n2"], authority, patience=3)
    try:
        yield Ceremony(cluster, people, tmp_path / "controller")
    finally:
        cluster.stop()


def led_by_n2(ceremony: Ceremony) -> Rekey:
    rekey = Rekey(ceremony)
    rekey.step_down()
    assert rekey.leader() == "n2"
    return rekey


@pytest.fixture
def crossed(pair: Ceremony) -> Rekey:
    """A cluster whose active node n2 has joined by API, and believes that it is still joining."""
    n1, n2 = pair.cluster.servers
    with before_the_last_share(pair):
        share = pair.clear_share(2)
        leader = {"leader_api_addr": n1.node.connect_url, "leader_tls_servername": n1.fqdn}
        body = leader | {"leader_ca_cert": n1.ca_file.read_text()}
        assert Transport(n2.node, str(n2.ca_file), 5.0).send("POST", "sys/storage/raft/join", json=body).ok
        pair.api(n2).submit_share(share, 15.0)
    return led_by_n2(pair)


def replace_keys(rekey: Rekey, threshold: int, holders: int, **options: Any) -> list[Result]:
    """Run all steps for new shares of the first `holders` operators. Return their results."""
    rekey.operators = rekey.ceremony.operators[:holders]
    results = [rekey.step(step, "alice", "bob", "carol", threshold=threshold, **options) for step in STEPS]
    rekey.copies = dict.fromkeys(rekey.copies, rekey.ceremony.bundle_file.read_text())
    return results


def cut_power(rekey: Rekey) -> list[tuple[int, int]]:
    """Restart all servers, and return the threshold and share count that they have stored."""
    rekey.cluster.stop()
    rekey.cluster.start()
    found = [rekey.ceremony.api(server).seal_status() for server in rekey.cluster.servers]
    return [(status.threshold, status.shares) for status in found]


def test_node_that_joined_with_delayed_responses_persists_the_new_threshold(pair: Ceremony) -> None:
    with before_the_last_share(pair):
        pair.unseal("bob").succeeded()
    rekey = led_by_n2(pair)

    replace_keys(rekey, 3, 3)

    assert cut_power(rekey) == [(3, 3), (3, 3)]


def test_the_rekey_runs_on_a_node_that_was_started_with_data(crossed: Rekey) -> None:
    predicted = crossed.step("begin", threshold=3, safe_nodes=["n1"], check_mode=True).succeeded()
    assert (predicted["replaces_keys"], crossed.leader()) == (True, "n2")
    refused = crossed.step("begin", threshold=3, safe_nodes=[]).refused()
    assert "`systemctl restart openbao.service` on n1" in refused
    assert crossed.bundle.get("pending") is None

    begun, *_, closed = replace_keys(crossed, 3, 3, safe_nodes=["n1"])

    assert "n1 was made active" in begun["messages"][0]
    assert "The new shares are valid: 3 of 3" in closed.succeeded()["messages"][0]
    assert not crossed.step("begin", threshold=3, safe_nodes=[], check_mode=True).succeeded()["replaces_keys"]
    assert cut_power(crossed) == [(3, 3), (3, 3)]


def test_no_share_is_sent_if_the_active_node_has_changed(crossed: Rekey) -> None:
    crossed.step("begin", threshold=3).succeeded()

    assert "no share was sent" in crossed.step("give", "alice", "bob", threshold=3, safe_nodes=["n1"]).refused()
    assert not crossed.bundle["pending"]["shares"]


def test_cluster_with_an_outdated_share_count_can_be_unsealed_and_fixed_by_a_rekey(crossed: Rekey) -> None:
    closed = replace_keys(crossed, 2, 2)[-1]
    assert cut_power(crossed) == [(2, 3), (2, 3)]

    assert "Run egi.secrets.operate.rekey to correct the stored threshold" in crossed.compare().warnings
    assert crossed.ceremony.unseal("alice", "bob").succeeded()["active"]
    assert "stores 2 of 3 shares" in closed.refused()
    assert json.loads(closed["bundle"]) == crossed.bundle

    replace_keys(crossed, 2, 2, safe_nodes=["n1", "n2"])[-1].succeeded()
    assert cut_power(crossed) == [(2, 2), (2, 2)]


def test_unusable_shares_fail_the_rekey_with_advice_to_restore_a_backup(crossed: Rekey) -> None:
    retired = f"unseal-bundle.retired-{crossed.bundle['bundle_id'][:12]}.json"

    closed = replace_keys(crossed, 3, 3)[-1]

    assert retired in closed.refused()
    assert "The new shares are valid" not in closed.output
    assert retired in crossed.step("begin", threshold=3, safe_nodes=["n1"]).refused()
    cut_power(crossed)
    assert retired in crossed.ceremony.init(node_bundles=crossed.copies).refused()
    assert retired in crossed.ceremony.unseal("alice", "bob", "carol").refused()


def test_node_blocked_by_a_wrong_share_is_listed_for_restart(pair: Ceremony, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(unseal_waits, "_BLOCKED_AFTER", 4.0)
    monkeypatch.setattr(unseal_attempt, "_SUBMIT_TIMEOUT", 4.0)
    n1, n2 = pair.cluster.servers
    pair.cluster.start()
    pair.init().succeeded()
    for number in (1, 2):
        pair.api(n1).submit_share(pair.clear_share(number), 15.0)
    wait_for_challenge(pair, n2)
    pair.submit_wrong_share(n2)

    assert pair.unseal("alice")["blocked"] == ["n2"]

    n2.restart()
    monkeypatch.undo()
    pair.unseal("alice").succeeded()
    assert [node["sealed"] for node in pair.unseal("bob").succeeded()["nodes"]] == [False, False]


def test_the_systemd_drop_in_creates_its_marker_only_if_raft_data_exists(pair: Ceremony, tmp_path: Path) -> None:
    mark = tmp_path / "started-with-data"
    template = jinja2.Template((ROOT / "roles/vault_cluster/templates/started-with-data.conf.j2").read_text())

    def marks(server: Server) -> bool:
        text = template.render({"__vault_cluster_start_mark": mark, "__vault_cluster_data_dir": server.directory / "raft"})
        for line in text.splitlines():
            if line.startswith("ExecStartPre=-"):
                subprocess.run(shlex.split(line.removeprefix("ExecStartPre=-")), check=True)
        return mark.exists()

    n1, n2 = pair.cluster.servers
    assert not marks(n1)
    pair.cluster.start()
    assert pair.init().succeeded()["initialised"] == "n1"
    for number in (1, 2):
        pair.api(n1).submit_share(pair.clear_share(number), 15.0)
    wait_for_challenge(pair, n2)
    assert (marks(n1), marks(n2)) == (True, False)
    assert pair.unseal("alice", "bob").succeeded()["blocked"] == []
    assert marks(n2)
    assert pair.init().succeeded()["initialised"] == ""
