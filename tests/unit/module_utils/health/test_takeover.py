"""What the status says about standbys that cannot take over."""

import json
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node.takeover_record import Position, Record
from testkit.unit.simulated_nodes import FIRST, LAST, NOW, SECOND, healthy, status

SAMPLE = json.loads((Path(__file__).parents[3] / "samples/takeover/takeover.json").read_text())


def copy(*missed, age=0):
    return {"takeover": {"record": Record(dict.fromkeys(missed, Position(40, 2))).text(), "time": NOW - age}}


def server(*, active=False, **changes):
    return {"state": {"server": healthy.state(active=active)["server"] | changes}}


def audit(path):
    return {"state": {"settings": {"audit": {"file": {"type": "file", "options": {"file_path": path}}}}}}


@pytest.mark.parametrize(
    ("changes", "check"),
    [
        ({FIRST: {"takeover": SAMPLE | {"time": NOW}}}, "KeyRotationMissed"),
        ({FIRST: audit("/a"), LAST: audit("/b")}, "AuditDevicesDiffer"),
        ({FIRST: server(active=True, applied_index=5000), SECOND: server(applied_index=5000)}, "MemberBehind"),
    ],
)
def test_standby_that_cannot_take_over_gives_no_redundancy(changes, check):
    found = status(changes)

    assert [finding.check.name for finding in found.todo] == [check]
    assert found.cluster.endswith(f"{LAST} cannot take over. The cluster cannot lose another member.")
    assert bool(found.nodes[-1].restart_pending) is (check == "KeyRotationMissed")


@pytest.mark.parametrize(
    "changes",
    [{}, {FIRST: copy(FIRST)}, {FIRST: copy(LAST, age=3600)}, {LAST: copy(LAST, age=50), SECOND: copy()}],
    ids=["no copy", "active node", "old copy", "newer copy"],
)
def test_unknown_or_outdated_entry_is_ignored(changes):
    found = status(changes)

    assert found.todo == []
    assert found.cluster.endswith("The cluster survives the loss of 1.")


def test_a_missed_key_rotation_is_detected_from_the_standbys_report_alone():
    found = status({LAST: server(leader=None, missing_key=2)})

    assert [finding.check.name for finding in found.todo] == ["NodeCutOff", "KeyRotationMissed"]
