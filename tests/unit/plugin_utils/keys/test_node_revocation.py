"""When revoke_node_key counts a key as revoked."""

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.keys.node_revocation import verdict

REVOKED = {"rc": 0, "start": "2027-01-05 10:00:00"}
NOT_INSTALLED = {"rc": 0, "start": None}


@pytest.mark.parametrize(
    "result", [{"unreachable": True}, {"skipped": True}, {"failed": True, "msg": "sudo"}, REVOKED | {"rc": 1}, None]
)
def test_a_member_that_has_not_confirmed_can_still_decrypt_the_key(result):
    assert verdict({"a": REVOKED, "b": result}, "a") == {"missed": ["b"], "has_run": True, "node_missed": False}
    assert verdict({"a": result, "b": REVOKED}, "a") == {"missed": [], "has_run": True, "node_missed": True}


def test_members_without_auto_unseal_have_nothing_to_revoke():
    assert verdict({"a": NOT_INSTALLED}, "spare") == {"missed": [], "has_run": False, "node_missed": False}
