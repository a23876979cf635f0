"""BackupsStopped is critical, and is raised only if backups stop on all nodes."""

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.status.screen import screen
from testkit.unit.node_reports import STORED, elected
from testkit.unit.simulated_nodes import FIRST, LAST, NODES, NOW, status, url_of
from tests.unit.module_utils.health.cases import CASES

OLD = CASES["BackupsStopped"]


def backups(*stored, sent_to=(), **fields):
    sent = {host: {"time": NOW - 60, "problem": ""} for host in sent_to}
    return {"backups": {"backups": list(stored), "sent": sent, **fields}}


@pytest.mark.parametrize(
    "failure",
    [
        OLD,
        backups(),
        backups(STORED | {"verified": False, "problem": "It is damaged"}, sent_to=NODES),
        backups(STORED | {"received": NOW + 86_400}),
        {"backups": None, "units": {"registered": ["secrets-backup.timer"]}},
    ],
    ids=["old", "none", "damaged", "from the future", "no program"],
)
def test_stopped_backups_raise_a_new_alarm_despite_an_existing_warning(nodes, failure):
    nodes.everywhere = CASES["OverBudget"] | CASES["UpdatesOverdue"]
    before = nodes.silent(2)
    nodes.everywhere |= failure
    assert nodes.silent(2) - before == {url_of("service", nodes)}
    assert "BackupsStopped" in nodes.receiver.reasons[url_of("service", nodes)]
    found = status(dict.fromkeys(NODES, failure))
    assert (found.todo[0].check.name, "Users are served" in screen(found)) == ("BackupsStopped", True)


def test_stopped_backups_raise_an_alarm_while_a_node_is_down(nodes):
    nodes.dead, nodes.everywhere = {LAST}, OLD
    assert url_of("service", nodes) in nodes.silent()


@pytest.mark.parametrize(
    "changes",
    [
        dict.fromkeys(NODES, backups(installed=NOW - 600)),
        {node: {"backups": None} for node in NODES},
        dict.fromkeys(NODES, OLD) | {FIRST: OLD | {"state": elected(600)}},
        {LAST: OLD},
        {FIRST: OLD, LAST: OLD},
        dict.fromkeys(NODES, backups(sent_to=["off-site"])),
    ],
    ids=["new cluster", "not deployed yet", "restore", "returned node", "one node receives", "off-site host receives"],
)
def test_backups_stopped_raises_no_false_alarm(nodes, changes):
    nodes.changes = changes
    assert url_of("service", nodes) not in nodes.silent(2)
    assert status(changes).verdict != "critical"
