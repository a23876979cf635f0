"""For whom a node calls, with a receiver that answers as Healthchecks does."""

from __future__ import annotations

import copy
import json
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.heartbeat import calls
from ansible_collections.egi.secrets.plugins.module_utils.programs.heartbeat.main import beat
from ansible_collections.egi.secrets.plugins.module_utils.status.heartbeat import Peer, View
from shared.heartbeats import receiving
from tests.unit.module_utils.status.test_report import BACKUPS, NODES, NOW, REPORT, SEALED, STOPPED, server, state, tls

OWN, OTHER = "vault-infn", "vault-ifca"
WELL, DEAD = Peer(sealed=False, clock=(0.2, 0.5)), Peer()
FAILED = {"unit": "secrets-backup.service", "state": "failed", "reason": "No route", "ago": 5.0}
MISSED = [{"key": "site ifca vault.example", "text": "ifca does not serve."}, {"key": "observer ifca", "text": "Silent."}]


def view(*, node=(), backups=(), checker=(), faults=(), updates=(), peer=WELL, until=None, test_alarm=False):
    report = copy.deepcopy(REPORT) | dict(checker)
    if until is not None:
        report["sites"]["ifca"]["hold"] = {"by": "alice", "until": until, "why": "new disks"}
    parts = {
        "state": state() | dict(node),
        "checker": {"stdout": json.dumps(report)},
        "backups": {"stdout": json.dumps(BACKUPS["vault-ifca"] | dict(backups))},
        "units": {"faults": list(faults), "test_alarm": test_alarm},
        "updates": {"stdout_lines": list(updates)},
    }
    return View(OWN, {name: name[6:] for name in NODES}, parts, {"vault-iisas": WELL, OTHER: peer}, has_checker=True)


@pytest.fixture
def receiver():
    with receiving("127.0.0.1", NODES) as running:
        yield running


@pytest.fixture
def called(receiver, tmp_path):
    def run(**changes):
        began = time.monotonic()
        beat(view(**changes), receiver.urls, tmp_path / "report.json")
        return receiver.called_since(began)

    return run


def test_a_node_that_is_well_calls_only_its_own_url_and_sends_nothing(called, receiver):
    assert called() == {OWN}
    assert [each.content for each in receiver.calls] == [b""]


PROBLEMS = {
    "sealed": {"node": {"server": SEALED}},
    "stopped": {"node": STOPPED},
    "no leader": {"node": {"server": server(leader=None)}},
    "old backups": {"backups": {"now": NOW + 86_400}},
    "checker stopped": {"checker": {"age": 300}},
    "checker's alarm": {"checker": {"alarms": [{"key": "dyndns", "text": "The certificate has expired."}]}},
    "certificate": {"node": {"tls": tls(5)}},
    "disk": {"node": {"filesystems": {"/var/lib/openbao": {"free_percent": 4.0}}}},
    "clock": {"peer": Peer(sealed=False, clock=(3.0, 0.5))},
    "job": {"faults": [FAILED]},
    "job that never ran": {"faults": [{"unit": "secrets-budgets.service", "state": "never run", "reason": ""}]},
    "updates": {"updates": ["Old packages", "Inst libc6 (Debian-Security:12/stable-security)"]},
    "test alarm": {"test_alarm": True},
    "peer that only users cannot reach": {
        "peer": DEAD,
        "checker": {"alarms": MISSED, "observers": {"ifca": {"fresh": True}}},
    },
}


@pytest.mark.parametrize("changes", PROBLEMS.values(), ids=PROBLEMS)
def test_a_problem_silences_it(called, changes):
    assert called(**changes) == set()


def test_a_budget_silences_nothing(called):
    stopped = {"users/ada@egi.eu": {"reason": "stored", "used": 2e8, "budget": 1e8}}
    limits = {"budgets": {"checked": NOW, "stopped": stopped}, "audit-limit": {"checked": NOW}}
    low_room = {"vault-iisas": {"needed": 3e10, "size": 1e10, "thinned": None}}
    assert called(backups={"limits": limits, "low_room": low_room}) == {OWN}


def test_what_can_wait_for_days_hides_no_other_problem(called):
    assert called(node={"restart_pending": ["openbao.hcl changed"]}, backups={"installed": NOW - 100 * 86_400}) == {OWN}


def test_its_own_last_failure_does_not_silence_it_for_ever(called):
    assert called(faults=[FAILED | {"unit": "secrets-heartbeat.service"}]) == {OWN}


@pytest.mark.parametrize(("until", "expected"), [(None, {OWN}), (0, {OWN}), (NOW + 3600, {OWN, OTHER})])
def test_a_dead_peer_is_silent_unless_its_hold_has_an_end(called, until, expected):
    assert called(peer=DEAD, checker={"alarms": MISSED}, until=until) == expected


def test_a_failed_job_silences_it_during_a_hold_too(called):
    assert called(peer=DEAD, checker={"alarms": MISSED}, faults=[FAILED], until=NOW + 3600) == {OTHER}


def test_a_node_that_has_never_called_fails_because_nobody_watches_it(receiver, tmp_path):
    runs = [view(test_alarm=True), view(), view(test_alarm=True)]
    assert [beat(each, receiver.urls, tmp_path / "report.json") for each in runs] == [1, 0, 0]


def test_a_url_that_the_receiver_does_not_know_fails_and_is_not_printed(receiver, tmp_path, capsys):
    assert beat(view(), {OWN: receiver.urls[OWN] + "-secret"}, tmp_path / "report.json") == 1
    printed = capsys.readouterr().out + (tmp_path / "report.json").read_text()
    assert "127.0.0.1 does not know this URL" in printed
    assert "-secret" not in printed


@pytest.mark.parametrize(("status", "problem"), [(200, ""), (302, "HTTP 302"), (404, "HTTP 404")])
def test_the_query_of_uptime_kuma_is_sent_and_only_a_success_counts(status, problem):
    asked = []

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            asked.append(self.path)
            self.send_response(status)
            self.end_headers()

    with HTTPServer(("127.0.0.1", 0), Handler) as kuma:
        threading.Thread(target=kuma.handle_request, daemon=True).start()
        found = calls.call(f"http://127.0.0.1:{kuma.server_port}/api/push/secret?status=up&msg=OK&ping=")
    assert (asked, found) == (["/api/push/secret?status=up&msg=OK&ping="], problem and f"127.0.0.1 answers with {problem}")
