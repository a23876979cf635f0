"""The results that the key playbooks print."""

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import key_rotation
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import root_shares
from testkit.local.plugins import run_plugin

KEY = {"term": 1, "install_time": "2026-11-23T10:00:00Z", "encryptions": 4711}


def rotation(*, check_mode=False, enabled=True, interval=None):
    automatic = {"enabled": enabled, "max_operations": 3865470566, "interval": interval}
    return key_rotation.report(KEY, KEY | {"term": 2}, automatic, check_mode=check_mode).splitlines()


@pytest.mark.parametrize(("check_mode", "verb"), [(False, "is now"), (True, "would be")])
def test_a_rotation_reports_the_previous_and_the_new_key(check_mode, verb):
    assert rotation(check_mode=check_mode)[0].startswith(
        f"Encryption key 1 of 2026-11-23T10:00:00Z was used 4711 times. New data {verb} encrypted with key 2. Stored data"
    )


@pytest.mark.parametrize(("interval", "expected"), [("2160h0m0s", " or 2160h0m0s."), (0, "."), (None, "."), ("", ".")])
def test_a_rotation_describes_the_automatic_rotation(interval, expected):
    assert (
        rotation(interval=interval)[1] == f"The server rotates the key automatically after 3865470566 operations{expected}"
    )
    assert rotation(interval=interval, enabled=False)[1] == "The server does not rotate the key automatically."


def discard(**found):
    return root_shares.cancel_message(**dict.fromkeys(("cancelled", "discarded", "recorded", "check_mode"), False) | found)


def test_discard_root_reports_a_cancelled_attempt():
    assert discard(cancelled=True, recorded=True) == "The attempt in progress is cancelled."
    assert discard(cancelled=True, check_mode=True) == "The attempt in progress would be cancelled."
    assert discard(discarded=True, recorded=True, check_mode=True) == ""


def test_discard_root_reports_what_the_next_run_will_revoke():
    assert "To revoke the token, run egi.secrets.operate.generate_root" in discard(recorded=True)


def test_discard_root_says_if_it_has_found_nothing():
    assert discard().startswith("The nodes have no record")
    assert discard(discarded=True) == ""


def last_lines(*, absent=(), missed=(), check_mode=False, **options):
    """Return what next_step prints if n1 is active."""
    nodes = [{"name": name, "vault_cluster_member": {"missed_rotation": list(missed)}} for name in ("n1", "n2")]
    view = {"__vault_cluster_view": {"active": "n1", "absent": list(absent)}}
    options = {"after_unseal": [], "root_holder": "", "root_revoked": False, "complete": False} | options
    return (
        run_plugin("next_step", nodes=nodes, task_vars=view, check_mode=check_mode, **options)
        .succeeded()
        .message.splitlines()
    )


def test_a_deployment_without_a_ceremony_has_no_next_step():
    assert last_lines() == []


def test_an_unseal_claims_only_the_nodes_that_it_has_reached():
    assert last_lines(complete=True) == ["All nodes are unsealed, and every member is a healthy voter."]
    assert last_lines(complete=True, absent=["n3"]) == ["These nodes are unsealed: n1, n2."]


def test_only_a_reachable_standby_that_has_missed_a_rotation_is_named():
    (line,) = last_lines(missed=["n1", "n2", "n3"], absent=["n3"])

    assert line.startswith("RESTART NEEDED: n2. ")


def test_a_valid_root_token_is_reported_before_the_next_step():
    reminder, step = last_lines(root_holder="alice")

    assert reminder.startswith("The first root token is still valid.")
    assert step.startswith("Next: alice runs egi.secrets.site")
    assert last_lines(root_holder="alice", check_mode=True) == [reminder]
    assert last_lines(root_revoked=True)[0].startswith("The key ceremony is complete.")
