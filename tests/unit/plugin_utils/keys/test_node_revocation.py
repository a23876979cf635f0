"""When revoke_node_key counts a key as revoked."""

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.keys.node_revocation import verdict
from testkit.local.plugins import run_plugin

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


def revoke(a, b, *, check_mode=False):
    """Return the end of a run that has revoked the key of a, with these results of the members."""
    nodes = [
        {"name": name, "inventory_hostname": name, "auto_unseal_revoked": result}
        for name, result in zip("ab", (a, b), strict=True)
    ]
    return run_plugin(
        "validate", what=["auto_unseal.revocation"], nodes=nodes, task_vars={"node": "a"}, check_mode=check_mode
    )


@pytest.mark.parametrize("check_mode", [False, True])
def test_the_run_fails_if_another_member_was_not_reached(check_mode):
    message = revoke(REVOKED, {"unreachable": True}, check_mode=check_mode).refused()

    assert "The key of a is NOT revoked at b" in message
    assert "block port 8210" in message


def test_the_run_fails_without_auto_unseal_except_in_check_mode():
    assert "No member has auto-unseal" in revoke(NOT_INSTALLED, NOT_INSTALLED).refused()
    assert not revoke(NOT_INSTALLED, NOT_INSTALLED, check_mode=True).failed


@pytest.mark.parametrize(("own", "finished"), [(REVOKED, True), ({"unreachable": True}, False)])
def test_the_result_says_whether_the_node_itself_was_reached(own, finished):
    output = " ".join(revoke(own, REVOKED).succeeded().output.split())

    assert "No member can decrypt the key of a any more." in output
    assert ("NOT FINISHED: a was not reached" not in output) is finished
