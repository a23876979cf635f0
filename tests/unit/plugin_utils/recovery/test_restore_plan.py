import json
import os
import shutil
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.module_utils.node import restore_marker
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery.restore_plan import Phase, next_phase

SAMPLE = Path(__file__).parents[3] / "samples/restore"
RECORD = json.loads((SAMPLE / "data/restore.json").read_text())
SAME, OTHER = RECORD["backup"], "0" * 64
MARKER, SNAPSHOT, BUNDLE = "restore-in-progress", "restore.snap", "unseal-bundle.json"
# The records in the configuration directory and in the data directory.
RUNNING, ENDED = {"etc": RECORD, "data": RECORD}, {"etc": RECORD | {"run_ended": True}, "data": RECORD}
OLD_DATA, RESTORED_EARLIER = {"etc": RECORD}, {"etc": RECORD, "data": RECORD | {"id": OTHER}}
ANOTHER, DAMAGED = dict.fromkeys(RUNNING, RECORD | {"backup": OTHER}), RUNNING | {"etc": {}}


@pytest.fixture
def planned(tmp_path):
    """Plans a restore. The first node has `files`, oldest first, and `with_data` nodes have Raft data."""

    def run(records, named, files, with_data, unsealed_by=0):
        for folder in ("etc", "data"):
            (tmp_path / folder).mkdir()
        for folder, record in records.items():
            (tmp_path / folder / "restore.json").write_text(json.dumps(record))
        for second, name in enumerate(files):
            (tmp_path / "etc" / name).write_text(named)
            os.utime(tmp_path / "etc" / name, (second, second))
        server = {"health": {"sealed": False}, "seal": {"n": unsealed_by}} if unsealed_by else None
        states = {f"n{number}": {"has_raft_data": number < with_data} for number in range(3)}
        states["n0"] |= {"restore": restore_marker.read(tmp_path / "etc", tmp_path / "data"), "server": server}
        return next_phase(states, "n0", SAME)

    return run


@pytest.mark.parametrize(
    ("state", "expected"),
    [
        (({}, "", [], 0), Phase.LOAD),
        (({}, SAME, [MARKER], 0), Phase.LOAD),
        ((ANOTHER, OTHER, [BUNDLE, SNAPSHOT, MARKER], 1, 1), Phase.LOAD),
        ((ENDED, SAME, [MARKER], 0), Phase.LOAD),
        ((RUNNING, SAME, [SNAPSHOT, MARKER], 1, 1), Phase.LOAD),
        ((ENDED, SAME, [MARKER, BUNDLE], 1), Phase.KEYS),
        ((RUNNING, SAME, [MARKER, BUNDLE], 1, 1), Phase.FINISH),
        ((RUNNING, SAME, [MARKER, BUNDLE], 3), Phase.FINISH),
    ],
)
def test_a_restore_is_begun_or_continued(planned, state, expected):
    assert planned(*state) == expected


@pytest.mark.parametrize(
    "state",
    [
        ({}, "", [], 1),
        (ANOTHER, OTHER, [MARKER, BUNDLE], 1),
        (ANOTHER, OTHER, [MARKER, BUNDLE], 3),
        (ANOTHER, OTHER, [SNAPSHOT, MARKER, BUNDLE], 1),
        (ANOTHER, OTHER, [BUNDLE, SNAPSHOT, MARKER], 1, 3),
        (ANOTHER, SAME, [SNAPSHOT, MARKER], 1),
        (DAMAGED, SAME, [SNAPSHOT, MARKER], 1),
        (DAMAGED, SAME, [MARKER, BUNDLE], 1),
        ({}, "", [SNAPSHOT, MARKER], 1),
        ({}, SAME, [MARKER, BUNDLE], 1),
        ({}, SAME, [MARKER, BUNDLE], 3),
        (RUNNING, SAME, [SNAPSHOT], 1),
        (OLD_DATA, SAME, [SNAPSHOT, MARKER], 1),
        (OLD_DATA, SAME, [MARKER, BUNDLE], 3, 3),
        (RESTORED_EARLIER, SAME, [MARKER, BUNDLE], 3, 3),
        (ENDED, SAME, [MARKER, BUNDLE], 1, 3),
        (ENDED, SAME, [MARKER, BUNDLE], 2),
    ],
)
def test_data_that_is_not_from_this_restore_is_left_alone(planned, state):
    with pytest.raises(SecretsError, match=r"n0 has Raft data.*damaged-node.md#move-the-data-aside"):
        planned(*state)


def test_the_stored_records_are_read():
    marker = restore_marker.read(SAMPLE / "etc", SAMPLE / "data")

    assert (marker["id"], marker["abandoned"], marker["run_ended"]) == (RECORD["id"], False, True)
    assert restore_marker.restored_keys(SAMPLE / "etc", SAMPLE / "data")["of_data"] == RECORD["bundle_id"]


@pytest.mark.parametrize(
    "create",
    [
        lambda file: file.symlink_to(shutil.copy(SAMPLE / "data/restore.json", file.with_name("target"))),
        os.mkfifo,
        Path.mkdir,
        lambda file: file.write_bytes(b"\xff"),
        lambda file: file.write_text("[" * 5000),
        lambda file: file.write_text("[]"),
        lambda file: file.write_text(json.dumps(RECORD | {"format": 2})),
        lambda file: file.write_text(json.dumps(RECORD | {"id": "{{ text }}"})),
        lambda file: file.write_text(json.dumps(RECORD | {"backup": 1})),
    ],
)
def test_a_link_or_a_damaged_record_counts_as_absent(tmp_path, create):
    create(tmp_path / "restore.json")

    assert restore_marker.restored_keys(SAMPLE / "etc", tmp_path) == {"of_data": "", "left_behind": RECORD["bundle_id"]}
