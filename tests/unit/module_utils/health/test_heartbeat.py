"""Which heartbeats stop for each problem, with a mock of the receiver Healthchecks."""

import json
import shutil
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node.peers import Peer
from ansible_collections.egi.secrets.plugins.module_utils.programs.heartbeat import calls, report
from testkit.unit import simulated_nodes
from testkit.unit.simulated_nodes import FIRST, LAST, NODES, NOW, SECOND, url_of
from tests.unit.module_utils.health.cases import CASES, on_node
from tests.unit.module_utils.health.cases.users_path import reported

SAMPLES = Path(__file__).parents[3] / "samples"
WARNING, SERVICE_PROBLEM, STOPPED = CASES["UpdatesOverdue"], CASES["WritesStopped"], on_node("ServerStopped")[1]
MISSED = [
    {"key": "site ifca vault.example", "text": "ifca does not serve.", "told": True},
    {"key": "observer ifca", "text": "Silent.", "told": True},
]


@pytest.mark.parametrize("seer", NODES)
@pytest.mark.parametrize("victim", NODES)
def test_warning_service_problem_and_node_failure_each_raise_a_new_alarm(nodes, seer, victim):
    nodes.changes[seer] = WARNING
    assert nodes.silent(2) == {url_of("warning", nodes)}
    nodes.changes[seer] = WARNING | SERVICE_PROBLEM
    before = nodes.silent(3)
    assert before == {url_of("warning", nodes), url_of("service", nodes)}
    nodes.dead.add(victim)
    assert nodes.silent() - before == {SECOND if victim in before else victim}


@pytest.mark.parametrize("name", ["OperatorKeyExpires", "UpdatesOverdue", "DnsServerSilent", "CheckerSilent"])
def test_a_warning_that_all_nodes_see_does_not_hide_a_crash(nodes, name):
    nodes.everywhere = CASES[name]
    assert nodes.silent(2) == {url_of("warning", nodes)}
    nodes.changes = {node: {"peers": {FIRST: Peer()}} for node in NODES} | {FIRST: STOPPED}
    assert nodes.silent() == {url_of("warning", nodes), FIRST}


def calls_within(nodes, minutes, url):
    """Let time pass in steps of three minutes, and return in how many of them a URL was called."""
    called = 0
    for _ in range(minutes // 3):
        nodes.now += 120
        called += url not in nodes.silent(1)
    return called


def test_a_further_warning_raises_one_new_alarm_after_an_hour(nodes):
    url, nodes.everywhere = url_of("warning", nodes), WARNING
    assert nodes.silent(2) == {url}
    assert calls_within(nodes, 75, url) == 0

    nodes.everywhere = WARNING | CASES["PkiIssuerExpires"]

    assert [calls_within(nodes, minutes, url) for minutes in (57, 12, 75)] == [0, 1, 0]
    assert "PkiIssuerExpires" in nodes.receiver.reasons[url]


def test_a_further_warning_does_not_clear_the_alarm_of_a_critical_problem(nodes):
    nodes.changes[LAST] = CASES["DiskFull"]
    nodes.changes[SECOND], nodes.everywhere = CASES["DiskFull"], SERVICE_PROBLEM  # with three URLs, one is left for the rest
    url = url_of("service", nodes)
    assert url in nodes.silent(2)
    assert calls_within(nodes, 15, url) == 0

    nodes.everywhere = SERVICE_PROBLEM | WARNING

    assert calls_within(nodes, 75, url) == 0


def test_the_alarms_of_a_dead_node_end_after_an_hour(nodes):
    nodes.changes[LAST] = SERVICE_PROBLEM
    nodes.silent(3)
    nodes.dead.add(LAST)
    assert "service" not in nodes.silent(), "that URL needs no takeover, and must be free for the next problem"
    nodes.now += 3600
    assert nodes.silent(2) == {LAST}


def test_exceeded_quota_does_not_stop_a_node_heartbeat(nodes):
    nodes.everywhere = CASES["OverBudget"]
    assert nodes.silent(2) == {"warning"} & set(nodes.receiver.urls)


@pytest.mark.parametrize("standing", [{}, WARNING])
def test_a_slow_rolling_restart_raises_no_alarm(nodes, standing):
    nodes.changes[LAST] = standing
    before = nodes.silent(3)
    for node in NODES:
        nodes.everywhere, nodes.dead = CASES["RestartPending"] | {"hold": {node: NOW + 3600}}, {node}
        assert [nodes.silent(1) for _ in range(5)] == [before] * 5
        nodes.dead = set()
        assert nodes.silent(1) == before


@pytest.mark.parametrize("forgotten", [False, True])
def test_hold_without_an_end_suppresses_alarms_until_it_is_too_old(nodes, forgotten):
    alarms = MISSED + [{"key": "hold ifca", "text": "Too long.", "told": True}] * forgotten
    nodes.everywhere, nodes.dead = {"hold": {LAST: 0}, "checker": {"alarms": alarms}}, {LAST}
    status = simulated_nodes.status(dict.fromkeys(NODES, nodes.everywhere) | {LAST: nodes.everywhere | STOPPED})
    silent = nodes.silent()
    assert (LAST in silent, bool(silent), status.verdict) == (forgotten, forgotten, "critical" if forgotten else "ok")
    assert forgotten or "drain_site -e site=ifca -e for=2h" in status.notes[0]


def test_a_node_that_only_users_cannot_reach_is_reported_by_the_others(nodes):
    nodes.changes[FIRST] = {"peers": {LAST: Peer()}, "checker": {"alarms": MISSED, "observers": {"ifca": {"fresh": True}}}}
    assert nodes.silent(2) == {url_of("warning", nodes)}


def test_a_node_that_cannot_share_its_report_warns_and_reports_critical_problems_itself(nodes):
    nodes.refused = {SECOND}
    assert nodes.silent(1) == set(), "as in an election"
    assert nodes.silent() == {url_of("warning", nodes)}
    assert json.loads((nodes.home / SECOND).read_text())["not_shared"] == "HTTP 403"
    nodes.changes[SECOND] = SERVICE_PROBLEM
    assert nodes.silent(1) == {url_of("warning", nodes), SECOND}


@pytest.mark.parametrize("victim", NODES)
def test_warning_does_not_hide_a_node_failure_when_sharing_fails(nodes, victim):
    nodes.refused, nodes.everywhere = set(NODES), WARNING
    before = nodes.silent()
    nodes.dead.add(victim)
    assert set() < before < nodes.silent(1)


def test_heartbeat_ignores_the_failure_of_its_own_unit(nodes):
    nodes.everywhere = {"units": {"faults": [{"unit": "secrets-heartbeat.service", "state": "failed", "reason": ""}]}}
    assert nodes.silent(2) == set()


def test_the_first_heartbeat_is_sent_and_succeeds_despite_a_service_problem(new):
    new.everywhere = SERVICE_PROBLEM
    assert [new.beat(node) for node in NODES] == [0, 0, 0]
    assert new.receiver.called_since(0) == set(new.receiver.urls)
    assert new.silent(1) == {url_of("service", new)}


def test_the_job_fails_on_a_broken_node_until_its_first_heartbeat_was_sent(new):
    for changes, code in ((CASES["DiskFull"], 1), ({}, 0), (CASES["DiskFull"], 0)):
        new.everywhere = changes
        assert new.beat(FIRST) == code


def test_a_url_that_the_receiver_does_not_know_fails_and_is_not_printed(new, capsys):
    new.receiver.urls[FIRST] += "-secret"
    assert new.beat(FIRST) == 1
    for text in (capsys.readouterr().out, (new.home / FIRST).read_text()):
        assert ("127.0.0.1 does not know this URL" in text, "-secret" in text) == (True, False)


class Recorder(BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.asked.append(self.path)
        self.server.login = self.headers["Proxy-Authorization"]
        self.send_response(self.server.status)
        self.send_header("Location", "/login")
        self.end_headers()

    do_POST = do_CONNECT = do_GET  # noqa: N815


@pytest.fixture
def server():
    with HTTPServer(("127.0.0.1", 0), Recorder) as server:
        server.asked, server.status, server.url = [], 200, f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        yield server
        server.shutdown()


KUMA = "/api/push/secret?status=up&msg=OK&ping="


@pytest.mark.parametrize(("status", "problem"), [(200, ""), (302, "HTTP 302"), (404, "HTTP 404")])
def test_an_uptime_kuma_url_keeps_its_query_and_needs_a_successful_response(server, status, problem):
    server.status = status
    assert (calls.call(server.url + KUMA), server.asked) == (problem and f"127.0.0.1 responds with {problem}", [KUMA])


@pytest.mark.parametrize(
    ("path", "asked"),
    [
        (KUMA, ["/api/push/secret?status=down&msg=DiskFull+on+a"]),
        (f"/ping/{'k' * 22}/a?create=1", [f"/ping/{'k' * 22}/a/log?create=1"]),
        (f"/hook/{'0' * 36}", []),
    ],
)
def test_the_failure_reason_is_sent_only_to_recognised_heartbeat_services(server, path, asked):
    calls.log_reason(server.url + path, "DiskFull on a")
    calls.report_down(server.url + path, "DiskFull on a")
    assert server.asked == asked


def test_a_proxy_gets_its_password_but_not_the_path_of_an_https_url(server, monkeypatch):
    monkeypatch.setenv("no_proxy", "")
    proxy = server.url.replace("//", "//me:hidden@")
    assert calls.call("http://receiver.invalid/secret", proxy) == ""
    server.status = 403
    error = calls.call("https://receiver.invalid/secret", proxy)
    assert (server.asked, server.login) == (["http://receiver.invalid/secret", "receiver.invalid:443"], "Basic bWU6aGlkZGVu")
    assert error == "receiver.invalid does not respond through the proxy: Tunnel connection failed: 403 Forbidden"


def test_uptime_kuma_gets_status_down_only_for_a_lasting_problem(nodes, server):
    nodes.receiver.urls[FIRST] = server.url + KUMA
    nodes.beat(FIRST)
    nodes.changes[FIRST] = STOPPED
    for seconds, requests in ((86_400, 1), (599, 1), (1, 2), (60, 2)):
        nodes.now += seconds
        nodes.beat(FIRST)
        assert len(server.asked) == requests
    assert server.asked[-1].endswith(f"status=down&msg=ServerStopped+on+{FIRST}")


def test_a_report_stored_by_release_1_2_counts_as_a_sent_first_heartbeat(new):
    new.everywhere = STOPPED
    shutil.copyfile(SAMPLES / "cd0d1bbc/heartbeat-report.json", new.home / SECOND)
    assert [new.beat(node) for node in (FIRST, SECOND)] == [1, 0]


def test_a_stored_report_preserves_another_nodes_alarm_during_an_election(new):
    shutil.copyfile(SAMPLES / "74e14aeb/heartbeat/report.json", new.home / LAST)
    new.now, new.refused = json.loads((new.home / LAST).read_text())["time"], {LAST}
    for _ in range(2):  # the first run calls each URL, because this receiver is new
        new.now += 60
        new.beat(LAST)
    assert "UpdatesOverdue on vault-iisas" in new.receiver.reasons[url_of("warning", new)]


def test_uptime_kuma_gets_status_down_once_for_each_outage_of_a_shared_url(nodes, server):
    nodes.receiver.urls["service"] = server.url + KUMA
    for outages in (1, 2):
        nodes.everywhere = {}
        nodes.silent(2)
        nodes.everywhere = SERVICE_PROBLEM
        nodes.silent(14)
        assert sum("status=down" in path for path in server.asked) == outages


def test_status_down_is_sent_again_if_uptime_kuma_has_not_accepted_it(nodes, server):
    nodes.receiver.urls[FIRST], nodes.changes[FIRST] = server.url + KUMA, STOPPED
    for server.status in (200, 502, 200, 200):
        nodes.now += 600
        nodes.beat(FIRST)
    assert len(server.asked) == 2


def test_a_receiver_that_looks_like_healthchecks_but_refuses_post_gets_a_get(server, monkeypatch):
    monkeypatch.delattr(Recorder, "do_POST")
    path = f"/ping/{'0' * 36}"
    assert (calls.call(server.url + path), server.asked) == ("", [path])


@pytest.mark.parametrize("victim", NODES)
def test_a_newer_successful_login_check_clears_the_failure_reported_by_a_dead_node(nodes, victim):
    nodes.everywhere = WARNING | reported(failed=2)
    before = nodes.silent(3)
    nodes.dead.add(victim)
    assert len(nodes.silent() - before) == 1
    nodes.now += 1200 * (victim == url_of("service", nodes))  # see the next test
    nodes.everywhere = WARNING | reported(time=nodes.now)
    assert len(nodes.silent(2) - {victim}) == 1, "only the warning is left"


@pytest.mark.parametrize("check", ["LoginMethodFails", "UsersAccessChanged"])
@pytest.mark.parametrize("victim", NODES)
def test_node_failure_raises_a_new_alarm_even_if_another_problem_clears_at_the_same_time(nodes, victim, check):
    nodes.everywhere = CASES[check]
    before = nodes.silent(3)
    nodes.dead, nodes.everywhere = {victim}, reported(time=nodes.now + 60)
    (new_url,) = nodes.silent() - before
    nodes.now += 900
    assert new_url in nodes.silent(2)


def test_each_stopped_heartbeat_has_a_reason_if_no_node_can_share_its_report(nodes):
    nodes.refused = set(NODES)
    silent = nodes.silent()
    assert silent == (nodes.receiver.urls.keys() - set(NODES) or {LAST})
    assert all(nodes.receiver.reasons[url].endswith("does not share its results") for url in silent)


@pytest.mark.parametrize("content", [{"record": {"time": 1}}, {"known_urls": 5}, {"silent_since": None}])
def test_a_report_with_wrong_fields_is_replaced(new, content):
    (new.home / FIRST).write_text(json.dumps(content))
    assert new.beat(FIRST) == 0


@pytest.mark.parametrize("commit", ["3bcad51f", "6f21391b"])
def test_a_sample_report_is_read_completely(commit):
    sample = SAMPLES / commit / "heartbeat-report.json"
    assert report.read(sample).items() >= json.loads(sample.read_text()).items()
