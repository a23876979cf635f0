"""The status reports whether blocked users are also blocked in the Dynamic DNS for users."""

import pytest

from testkit.unit.status_parts import status_with

ADA = [{"subject": "Ada@egi.eu", "why": "stolen laptop"}]


@pytest.mark.parametrize(
    ("printed", "blocked", "problems", "notes"),
    [
        ({"blocked": ["ada@egi.eu"], "blocks_copied": True}, ADA, 0, 0),
        ({"blocked": [], "blocks_copied": True}, ADA, 1, 0),
        ({}, ADA, 1, 0),
        ({}, [], 0, 0),
        ({"blocked": [], "blocks_copied": False}, None, 0, 1),
        ({"blocked": [], "blocks_copied": True}, None, 0, 0),
        ({"hosts": None}, ADA, 0, 0),
    ],
    ids=str,
)
def test_missing_block_is_a_problem_and_unverified_blocks_are_a_note(printed, blocked, problems, notes):
    found = status_with("user_dns", "user_dns", {"names": {"hosts": 1, "problems": []} | printed}, blocked=blocked)
    assert (len(found.todo), sum("never received the list of blocked users" in note for note in found.notes)) == (
        problems,
        notes,
    )
