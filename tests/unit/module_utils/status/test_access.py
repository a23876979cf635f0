"""What the status says about the blocks in the Dynamic DNS for users."""

from __future__ import annotations

import json

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.status.access import blocks_in_user_dns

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
def test_a_missing_block_is_a_problem_and_a_doubt_is_a_note(printed, blocked, problems, notes):
    report = {"parts": {"user_dns": {"stdout": json.dumps({"hosts": 1} | printed)}}}
    found = blocks_in_user_dns([{"inventory_hostname": "names", "vault_server_report": report}], blocked)
    assert tuple(map(len, found)) == (problems, notes)
