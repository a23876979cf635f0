"""What the roles decide from an unseal bundle."""

import json
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.keys import decisions


@pytest.mark.parametrize(
    ("holders", "pending", "test", "may_remove"),
    [
        (["alice", "node:vault-a"], {"pending": None}, True, False),
        (["alice"], {}, False, True),
        (["alice"], {"pending": {"shares": []}}, False, False),
        (["alice", "node:vault-a"], {"pending": {"shares": []}}, False, False),
    ],
)
def test_the_nodes_keep_their_keys_until_a_finished_rekey_has_left_them_no_share(
    holders: list[str], pending: dict[str, Any], test: bool, may_remove: bool
) -> None:
    bundle = json.dumps({"shares": [{"operator": holder} for holder in holders], **pending})

    assert decisions.after_rekey(bundle) == {"test": test, "may_remove": may_remove}


@pytest.mark.parametrize(("revoked", "valid"), [([], False), ([None, None], True), ([None, "2027-01-05"], False)])
def test_one_copy_that_records_the_revocation_is_enough(revoked, valid):
    bundles = [json.dumps({"root_token": {"revoked_at": each}}) for each in revoked]

    assert decisions.first_root_token_is_valid(bundles) is valid
