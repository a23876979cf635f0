"""Warnings that are muted until a date. NOW is 2027-01-15 08:00 UTC."""

import datetime as dt
import json
import time

import pytest
import yaml

from ansible_collections.egi.secrets.plugins.module_utils.health import catalogue, mutes
from ansible_collections.egi.secrets.plugins.plugin_utils.status.report import with_reports
from ansible_collections.egi.secrets.plugins.plugin_utils.status.screen import screen
from testkit.unit.simulated_nodes import FIRST, LAST, NODES, NOW, SECOND, status, url_of
from testkit.unit.status_parts import status_with
from tests.unit.module_utils.health.cases import CASES, on_node

HOSTS = {node: node for node in NODES}
WARNING = CASES["UpdatesOverdue"]
ENTRY = {"check": "UpdatesOverdue", "until": "2027-01-16", "reason": "change freeze"}


def valid(*entries, hosts=HOSTS, now=NOW):
    found, problems = mutes.read(list(entries), hosts, now)
    assert problems == []
    return found


def test_a_muted_warning_hides_no_other_and_returns_when_the_mute_expires(nodes):
    nodes.everywhere, nodes.mutes, url = WARNING, [ENTRY], url_of("warning", nodes)
    assert nodes.silent(2) == set()
    nodes.changes[FIRST] = CASES["AuditLarge"]
    assert (nodes.silent(2), nodes.receiver.reasons[url]) == ({url}, f"AuditLarge on {FIRST}")
    nodes.changes = {}
    assert nodes.silent(2) == set()
    nodes.now += 16 * 3600
    assert nodes.silent(2) == {url}


def test_a_mute_for_one_host_does_not_apply_to_other_hosts(nodes):
    nodes.mutes, nodes.changes = [ENTRY | {"host": SECOND}], {SECOND: WARNING}
    assert (nodes.silent(2), status(nodes.changes, mutes=valid(*nodes.mutes)).verdict) == (set(), "ok")
    nodes.changes[FIRST] = WARNING
    assert nodes.silent(2) == {url_of("warning", nodes)}
    assert status(nodes.changes, mutes=valid(*nodes.mutes)).verdict == "warning"


def test_a_node_ignores_a_mute_of_a_critical_check(nodes):
    nodes.mutes, nodes.changes = [ENTRY | {"check": "DiskFull"}], {SECOND: CASES["DiskFull"]}
    assert nodes.silent(1) == {SECOND}


@pytest.mark.parametrize(
    "name",
    [
        name
        for name, check in catalogue.checks().items()
        if (check.severity, check.scope, check.why_not_local) == ("warning", "host", "")
        and name != "UsersPathNotChecked"
        and not CASES[name].keys() & {"peers", "nodes"}
    ],
)
def test_the_status_applies_a_mute_to_the_node_whose_heartbeat_has_the_warning(name):
    node, changes = on_node(name)

    def is_listed(host):
        found = status({node: changes}, mutes=valid(ENTRY | {"check": name, "host": host}))
        return name in [finding.check.name for finding in found.todo]

    assert [host for host in NODES if not is_listed(host)] == [node]


@pytest.mark.parametrize("name", ["CheckFailed", "UsersPathNotChecked"])
def test_a_mute_cannot_hide_that_critical_checks_did_not_run(nodes, name):
    nodes.everywhere, nodes.mutes = CASES[name], [ENTRY | {"check": name}]

    accepted, (problem,) = mutes.read(nodes.mutes, HOSTS, NOW)
    found = status(dict.fromkeys(NODES, CASES[name]), mutes=accepted)

    assert (found.verdict, nodes.silent(2)) == ("warning", {url_of("warning", nodes)})
    assert mutes.VARIABLE not in screen(found)
    assert f"{name} cannot be muted" in problem


@pytest.mark.parametrize(("until", "says_so"), [("2027-01-15", True), ("2026-12-01", False)])
def test_a_warning_says_when_its_mute_ended(until, says_so):
    ended = mutes.ended([ENTRY | {"until": until}], HOSTS, NOW)
    (finding,) = with_reports(status({LAST: WARNING}), [], ended=ended).todo
    assert finding.what.endswith(f"Its mute ended at {until} 00:00:00 UTC.") == says_so


def test_the_status_lists_a_muted_warning():
    found = status({LAST: WARNING}, mutes=valid(ENTRY))
    assert screen(found).startswith("No problem was found, except 1 muted warning.")
    assert "Muted until 2027-01-16 00:00:00 UTC (change freeze): Security updates" in screen(found)
    (listed,) = json.loads(json.dumps(found.as_json()))["muted"]
    assert (listed["check"], listed["host"], listed["until"]) == ("UpdatesOverdue", LAST, NOW + 16 * 3600)


def test_suggested_mute_entries_cover_all_warnings():
    changes = {FIRST: WARNING | CASES["OverBudget"], SECOND: CASES["DiskFull"], LAST: WARNING}
    entries = yaml.safe_load(screen(status(changes)).partition(f"\n{mutes.VARIABLE}:")[2])
    found = status(changes, mutes=valid(*(entry | {"reason": "known"} for entry in entries), now=time.time()))
    assert ([finding.check.name for finding in found.todo], len(entries)) == (["DiskFull"], 3)
    assert mutes.VARIABLE not in screen(found)


def test_a_muted_unit_does_not_suppress_the_problem_that_it_causes():
    stopped = {"units": {"faults": [{"unit": "cron.service", "state": "stopped", "reason": ""}]}}
    found = status({LAST: stopped | CASES["CheckerSilent"]}, mutes=valid(ENTRY | {"check": "UnitFailed"}))
    assert [finding.check.name for finding in found.todo] == ["CheckerSilent"]


@pytest.mark.parametrize(("days", "notes"), [(2, 1), (-2, 0)])
def test_the_status_names_a_node_whose_mutes_differ_from_the_inventory(days, notes, monkeypatch):
    monkeypatch.setattr(
        "ansible_collections.egi.secrets.plugins.plugin_utils.adapters.notifications.has_heartbeat", lambda *_: True
    )
    entry = ENTRY | {"until": time.strftime("%Y-%m-%d", time.gmtime(time.time() + days * 86_400))}
    found = status_with("heartbeat", "vault", {LAST: {"problems": [], "mutes": [entry]}})
    assert ["deploy.monitoring" in note for note in found.notes] == [True] * notes


@pytest.mark.parametrize(
    ("entries", "message"),
    [
        (ENTRY, "must be a list"),
        (["UpdatesOverdue"], "must have the keys"),
        ([ENTRY | {"check": "UpdateOverdue"}], "Did you mean UpdatesOverdue?"),
        ([ENTRY | {"check": "SecretsUpdatesOverdue"}], "Did you mean UpdatesOverdue?"),
        ([ENTRY | {"check": "BackupsStopped"}], "is critical"),
        ([ENTRY | {"host": "vault-ifac"}], "Did you mean vault-ifca?"),
        ([ENTRY | {"hosts": LAST}], "key hosts is unknown"),
        ([ENTRY | {"check": "OverBudget", "host": LAST}], "concerns the whole service"),
        ([ENTRY | {"reason": " "}], "set reason"),
        ([ENTRY | {"until": "soon"}], "not a time"),
        ([ENTRY | {"until": "2027-04-16"}], "at most 90 days. Set until to 2027-04-15"),
    ],
)
def test_an_invalid_entry_is_refused(entries, message):
    found, (problem,) = mutes.read(entries, HOSTS, NOW)
    assert (found, message in problem) == ([], True), problem


def test_an_expired_entry_is_harmless_even_if_its_host_is_gone():
    assert valid(ENTRY | {"until": "2027-01-15", "host": "vault-gone"}) == []


@pytest.mark.parametrize("until", [dt.date(2027, 4, 15), dt.datetime(2027, 4, 15, tzinfo=dt.UTC)])
def test_a_yaml_date_and_a_host_with_another_node_id_are_accepted(until):
    (mute,) = valid(ENTRY | {"until": until, "host": "one"}, hosts={"one": "node-1"})
    assert (mute.covers("UpdatesOverdue", "node-1"), mute.until) == (True, NOW + 90 * 86_400 - 8 * 3600)
