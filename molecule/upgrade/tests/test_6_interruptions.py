"""Runs that are interrupted. The nodes run the new release, and each test restarts them for another log level.

The scenario `every-kill` kills the playbook at its other tasks, without generic names.
"""

import pytest

from testkit.lab.hosts import Lab, at_task
from testkit.lab.upgrades import (
    CHANGE_OF_CONFIGURATION,
    PLAYBOOK,
    assert_lab_release,
    held_sites,
    log_level,
    restart_order,
    sealed_nodes,
    server_pids,
    try_upgrade,
    upgrade,
)

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("old_service")]


def test_a_stopped_server_is_started_and_no_other_is_restarted(lab: Lab, jwt: str) -> None:
    before, active = server_pids(lab), lab.active()
    stopped = next(node for node in lab.nodes if node != active)
    lab.ssh(stopped, "systemctl stop openbao")
    assert "No restart is needed" in upgrade(lab, jwt).text
    assert sealed_nodes(lab) == []
    assert {node for node, pid in server_pids(lab).items() if pid != before[node]} == {stopped}


def test_the_next_operator_continues_the_upgrade(lab: Lab, jwt: str) -> None:
    first = try_upgrade(lab, jwt, "-e", CHANGE_OF_CONFIGURATION, operators=("alice",))
    assert first.returncode == 0, first.output[-3000:]
    assert "1 more share" in first.text
    (waiting,) = sealed_nodes(lab)
    assert restart_order(first) == [waiting]

    # Another run without enough shares changes nothing.
    again = try_upgrade(lab, jwt, "-e", CHANGE_OF_CONFIGURATION, operators=("alice",))
    assert again.returncode == 0, again.output[-3000:]
    assert sealed_nodes(lab) == [waiting]
    assert restart_order(again) == []

    second = try_upgrade(lab, jwt, "-e", CHANGE_OF_CONFIGURATION, operators=("bob", "alice"))
    assert second.returncode == 0, second.output[-3000:]
    assert sealed_nodes(lab) == []
    assert waiting not in restart_order(second)
    assert len(restart_order(second)) == 2


def test_an_upgrade_killed_repeatedly_completes_and_leaves_no_site_in_maintenance(lab: Lab, jwt: str) -> None:
    """Each run continues the one before: the kills come before a hold, after a restart, and before the next restart."""
    asked = "info" if "debug" in log_level(lab) else "debug"
    level = f"vault_server_log_level={asked}"
    homes = lab.with_keyrings()
    for task in (
        "Put the site into maintenance",
        "End the site's maintenance",
        "Back up the running release and configuration",
    ):
        killed = lab.kill_at(PLAYBOOK, at_task(task), "-e", homes, "-e", level, jwt=jwt)
        assert killed.returncode < 0, f"{task}\n{killed.output[-3000:]}"

    upgrade(lab, jwt, "-e", level)
    assert sealed_nodes(lab) == []
    assert "No restart is needed" in upgrade(lab, jwt, "-e", level).text
    assert [f'"{asked}"' in log_level(lab, node) for node in lab.nodes] == [True] * 3
    assert held_sites(lab) == []
    assert_lab_release(lab)
