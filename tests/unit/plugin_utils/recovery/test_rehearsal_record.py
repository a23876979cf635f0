"""Adding the result of a recovery rehearsal to its log file."""

from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import KeySet, Share
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import rehearsal_record


@pytest.mark.parametrize(("name", "problem"), [("missing/tests.md", "missing does not exist"), (".", "it is a directory")])
def test_a_file_that_cannot_be_written_is_refused(tmp_path: Path, name: str, problem: str) -> None:
    with pytest.raises(CeremonyError, match=problem):
        rehearsal_record.check(tmp_path / name)


def test_validating_the_record_path_creates_no_file(tmp_path: Path) -> None:
    rehearsal_record.check(tmp_path / "tests.md")

    assert list(tmp_path.iterdir()) == []


def test_entry_lists_only_operators_who_submitted_shares() -> None:
    keys = KeySet(2, tuple(Share(index, name, "", "") for index, name in enumerate(["alice", "bob", "carol"], 1)))
    state = {"backup": "b", "taken": 0, "problem": "", "given": [1, 3], "threshold": 2}

    assert rehearsal_record.entry(state, keys, "vault-infn", 90_000).splitlines()[:4] == [
        "## Recovery test of 1970-01-02 01:00 UTC: passed",
        "",
        "- Backup: b, taken 1970-01-01 00:00 UTC, restored on vault-infn",
        "- Key shares: alice, carol (threshold: 2)",
    ]


def test_the_error_includes_the_unsaved_entry_if_the_disk_is_full() -> None:
    with pytest.raises(CeremonyError, match=r"No space left on device\. Add this to it:\n\nthe entry"):
        rehearsal_record.add(Path("/dev/full"), "the entry")
