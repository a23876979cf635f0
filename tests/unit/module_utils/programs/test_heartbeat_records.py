"""The heartbeat records that nodes share in the cluster."""

import json

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import shapes
from ansible_collections.egi.secrets.plugins.module_utils.health.checks.updates import OVERDUE
from ansible_collections.egi.secrets.plugins.module_utils.health.mutes import Mute
from ansible_collections.egi.secrets.plugins.module_utils.programs.heartbeat import routing
from testkit.paths import ROOT


def test_an_alarm_names_its_check_and_its_node():
    record = routing.record_of("a", [OVERDUE.found("Updates are pending.")], None, 5.0)
    assert record["alarms"] == {"UpdatesOverdue on a": {"channel": "warning", "since": 5.0, "check": "UpdatesOverdue"}}


@pytest.mark.parametrize(
    ("reason", "fields"),
    [("UpdatesOverdue on a", {}), ("any wording", {"check": "UpdatesOverdue"})],
    ids=["from an old backup", "current"],
)
def test_a_mute_removes_only_the_alarm_of_its_check(reason, fields):
    alarm = {"channel": "warning", "since": 1.0}
    record = {"time": 5.0, "alarms": {reason: alarm | fields, "UnitFailed on a": alarm}}
    remaining = routing.without_muted({"a": record}, [Mute("UpdatesOverdue", frozenset(), 10.0, "planned")])
    assert list(remaining["a"]["alarms"]) == ["UnitFailed on a"]


def test_the_sample_record_is_read():
    record = shapes.parse(routing.Record, json.loads((ROOT / "tests/samples/895f7948/heartbeat-record.json").read_text()))
    assert routing.checks_by_reason(record) == {"UpdatesOverdue on vault-iisas": "UpdatesOverdue"}
