import os

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.module_utils.node import restore_marker
from ansible_collections.egi.secrets.plugins.module_utils.recovery.restore_plan import RestorePlan, checksum_of, plan

BEGIN, CONTINUE, KEEP_KEYS = RestorePlan(True, True), RestorePlan(False, True), RestorePlan(False, False)
MARKER, SNAPSHOT, BUNDLE = "restore-in-progress", "restore.snap", "unseal-bundle.json"


@pytest.fixture
def planned(tmp_path):
    """Plans a restore. The first node has `files`, oldest first, and `with_data` nodes have Raft data."""

    def run(named, files, with_data, unsealed_by=0):
        backup = tmp_path / "backup"
        backup.write_text("backup")
        for second, name in enumerate(files):
            (tmp_path / name).write_text(checksum_of(backup) if named == "same" else named)
            os.utime(tmp_path / name, (second, second))
        server = {"health": {"sealed": not unsealed_by}, "seal": {"n": unsealed_by}}
        states = {f"n{number}": {"has_raft_data": number < with_data} for number in range(3)}
        states["n0"] |= {"restore": restore_marker.read(tmp_path, tmp_path), "server": server}
        return plan(states, "n0", backup)

    return run


@pytest.mark.parametrize(
    ("state", "expected"),
    [
        (("", [], 0), BEGIN),
        (("same", [MARKER], 0), BEGIN),
        (("other", [BUNDLE, SNAPSHOT, MARKER], 1, 1), BEGIN),
        (("", [SNAPSHOT, MARKER], 1), BEGIN),
        (("same", [MARKER, BUNDLE], 1), CONTINUE),
        (("", [MARKER], 1), CONTINUE),
        (("", [MARKER, BUNDLE], 2), KEEP_KEYS),
        (("same", [MARKER, BUNDLE], 1, 3), KEEP_KEYS),
        (("same", [MARKER, BUNDLE], 3), KEEP_KEYS),
    ],
)
def test_a_restore_is_begun_or_continued(planned, state, expected):
    assert planned(*state) == expected


@pytest.mark.parametrize(
    "state",
    [
        ("", [], 1),
        ("other", [MARKER, BUNDLE], 1),
        ("other", [MARKER, BUNDLE], 3),
        ("other", [SNAPSHOT, MARKER, BUNDLE], 1),
        ("other", [BUNDLE, SNAPSHOT, MARKER], 1, 3),
        ("", [MARKER, BUNDLE], 3),
    ],
)
def test_data_that_is_not_from_this_restore_is_left_alone(planned, state):
    with pytest.raises(SecretsError, match="n0 has Raft data"):
        planned(*state)
