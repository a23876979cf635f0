"""Which errors end a run that has called the action unseal more than once."""

import pytest

from testkit.local.plugins import run_plugin


def call(sealed, *failures, blocked=()):
    """Return a result in which n1 is unsealed, and n2 has this state and these errors."""
    nodes = [{"name": "n1", "sealed": False, "failures": []}, {"name": "n2", "sealed": sealed, "failures": list(failures)}]
    result = {"nodes": nodes, "blocked": list(blocked), "messages": ["n3 needs 1 more share."]}
    return result | ({"failures": list(failures)} if failures else {})


def check(first, last):
    results = {"__vault_cluster_first_unseal": first, "vault_cluster_unseal": last}
    return run_plugin("validate", what=["ceremony.unseal"], task_vars=results)


@pytest.mark.parametrize("sealed", [True, False])  # an unsealed node carries the error that no node was elected
def test_the_only_call_fails_the_run_with_its_errors_and_messages(sealed):
    only = call(sealed, "n2 has timed out.")

    assert check(only, only).refused() == "n2 has timed out.\nn3 needs 1 more share."


def test_an_error_is_dropped_if_the_second_call_has_unsealed_the_node():
    assert not check(call(True, "n2 has timed out."), call(False)).failed


@pytest.mark.parametrize("sealed", [True, None])
def test_an_error_counts_while_the_node_is_not_unsealed(sealed):
    assert "n2 rejects the shares." in check(call(True, "n2 rejects the shares."), call(sealed)).refused()


def test_a_blocked_node_may_wait_for_shares_after_its_restart():
    assert not check(call(None, "n2 hangs.", blocked=["n2"]), call(True)).failed


def test_a_skipped_unseal_has_no_errors():
    assert not check({"skipped": True}, {"skipped": True}).failed
