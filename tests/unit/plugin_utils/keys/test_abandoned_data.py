"""Which nodes get no share after a restore was abandoned."""

import json

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError
from ansible_collections.egi.secrets.plugins.module_utils.node import restore_marker
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import abandoned_data
from testkit.unit.bundles import restore_ids

RESTORED, BACK, REMEMBERS = restore_ids(of_data="r"), restore_ids(left_behind="r"), restore_ids(abandoned="r")
SEALED = ("sealed",) * 3
CASES = {
    "one node was forgotten": ([BACK, BACK, RESTORED], SEALED, ["n2"]),
    "it returns later": ([REMEMBERS, REMEMBERS, RESTORED], ("active", "standby", "sealed"), ["n2"]),
    "two nodes were forgotten": ([BACK, RESTORED, RESTORED], SEALED, ["n1", "n2"]),
    "only its API responds": ([BACK, BACK, None], SEALED, ["n2"]),
    "it is down": ([BACK, BACK, None], ("sealed", "sealed", "unreachable"), []),
    "its old data is back": ([REMEMBERS, REMEMBERS, BACK], SEALED, []),
    "the old data is from an earlier restore": (
        [restore_ids(of_data="q", left_behind="r")] * 2 + [restore_ids(of_data="q")],
        SEALED,
        [],
    ),
    "nobody has abandoned the restore": ([RESTORED, restore_ids(), None], SEALED, []),
    "a disk was emptied": ([BACK | {"has_raft_data": False}, RESTORED, RESTORED], SEALED, []),
    "a node has joined again under release 1.6.0": ([BACK, RESTORED, RESTORED], ("standby", "active", "sealed"), []),
}


def by_node(values):
    return {f"n{number}": value for number, value in enumerate(values)}


@pytest.mark.parametrize(("states", "roles", "withheld"), CASES.values(), ids=CASES)
def test_only_nodes_that_may_have_abandoned_data_get_no_share(states, roles, withheld):
    assert list(abandoned_data.objections(by_node(states), by_node(roles))) == withheld


@pytest.mark.parametrize("third", [RESTORED, None], ids=["read", "only its API responds"])
def test_no_share_is_sent_while_a_node_with_abandoned_data_waits_for_an_election(third):
    states, roles = by_node([BACK, BACK, third]), by_node(["sealed", "sealed", "standby"])

    with pytest.raises(CeremonyError, match=r"`systemctl stop bao` on n2.* vault_cluster_allow_abandoned_data=true"):
        abandoned_data.refuse_election(states, roles, "bao")


@pytest.mark.parametrize(
    ("states", "roles"),
    [
        ([BACK, BACK, RESTORED], ("sealed", "standby", "active")),
        ([BACK, BACK, RESTORED], ("standby", "sealed", "unreachable")),
        ([BACK, BACK, None], ("standby", "sealed", "unreachable")),
        ([RESTORED, RESTORED, None], ("standby", "sealed", "standby")),
        ([REMEMBERS, REMEMBERS, None], ("active", "sealed", "standby")),
    ],
)
def test_other_elections_are_not_refused(states, roles):
    assert abandoned_data.refuse_election(by_node(states), by_node(roles), "bao") is None


@pytest.mark.parametrize(("name", "key"), [("restore.json", "left_behind"), ("restore-abandoned.json", "abandoned")])
def test_a_restore_counts_as_abandoned_only_while_its_data_is_away(tmp_path, name, key):
    record = {"format": 1, "id": "a" * 64, "backup": "b" * 64, "bundle_id": "c" * 64}
    data = tmp_path / "data"
    data.mkdir()
    (tmp_path / name).write_text(json.dumps(record))
    assert restore_marker.restore_ids(tmp_path, data) == restore_ids(**{key: record["id"]})["restore_ids"]

    (data / "restore.json").write_text(json.dumps(record))

    assert restore_marker.restore_ids(tmp_path, data) == restore_ids(of_data=record["id"])["restore_ids"]
