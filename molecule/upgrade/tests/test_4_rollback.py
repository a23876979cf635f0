"""A release that does not start. Before and after each test, all nodes run the old release."""

import pytest

from testkit.lab.hosts import Lab
from testkit.lab.upgrades import PLAYBOOK, refusal, sealed_nodes, server_pids, versions

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("old_service")]


def test_a_release_that_does_not_start_is_rolled_back(lab: Lab, jwt: str, broken_release: str) -> None:
    running, before = versions(lab)[0], server_pids(lab)
    text = refusal(lab, jwt, "-e", broken_release)
    assert "did not start with 2.7.9" in text
    assert f"was rolled back to {running}" in text
    assert "no such instruction" in text
    assert_rolled_back(lab, running, before)


def test_the_next_run_completes_an_interrupted_rollback(lab: Lab, jwt: str, broken_release: str) -> None:
    running, before = versions(lab)[0], server_pids(lab)
    killed = lab.kill_at(PLAYBOOK, lambda header, _: "Read the server's log" in header, "-e", broken_release, jwt=jwt)
    assert killed.returncode < 0, killed.output[-3000:]
    assert f"was rolled back to {running}" in refusal(lab, jwt, "-e", broken_release)
    assert_rolled_back(lab, running, before)


def assert_rolled_back(lab: Lab, running: str, before: dict[str, str]) -> None:
    """Assert that all nodes run the old version, and that only one standby was restarted."""
    assert sealed_nodes(lab) == []
    assert versions(lab) == [running] * 3
    touched = [node for node, pid in server_pids(lab).items() if pid != before[node]]
    assert len(touched) == 1, "only one node was restarted"
    assert lab.active() not in touched
