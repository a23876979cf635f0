"""The upgrade while users work. The nodes run the old release until the second test, and then the new one."""

import os
import re
import stat
import time
from collections import Counter
from itertools import pairwise
from pathlib import Path

import pytest

from testkit.lab.alerts import Alerts
from testkit.lab.hosts import Lab
from testkit.lab.load import Load, assert_served
from testkit.lab.upgrades import (
    NEW,
    OLD,
    assert_lab_release,
    held_sites,
    refusal,
    restart_order,
    sealed_nodes,
    server_pids,
    upgrade,
    versions,
)
from testkit.waiting import wait_for

pytestmark = pytest.mark.usefixtures("old_service")
RATE = 10 if os.environ.get("LONG") else 2  # writes per second of each program


@pytest.mark.long
def test_check_mode_prints_the_plan_and_changes_nothing(lab: Lab, jwt: str) -> None:
    running, before = versions(lab)[0], server_pids(lab)
    run = upgrade(lab, jwt, "--check")
    assert all(re.search(rf"[123]\. {node}: ", run.text) for node in lab.nodes), run.output[-3000:]
    assert restart_order(run) == []
    assert server_pids(lab) == before
    assert versions(lab) == [running] * 3


def test_an_upgrade_loses_nothing_that_users_wrote(lab: Lab, jwt: str) -> None:
    assert versions(lab) == [OLD] * 3
    pids_before, active_before = server_pids(lab), lab.active()
    move_all_names_to_a_standby(lab, jwt)
    bundle = lab.state / "unseal-bundle.json"
    bundle_before = bundle.read_text()
    bundle.unlink()  # as on a controller without the bundle: the nodes' copies are used
    began = time.time()

    with Load(lab, rate=RATE, keep="upgrade.json") as load, Alerts(lab).watched() as alerts:
        run = upgrade(lab, jwt)

    # Users have lost no write, and were served all the time.
    seen = load.assert_sound()
    assert_served(seen)
    down = [seen.gaps[node] for node in restart_order(run)]
    assert all(one.begin + one.length < later.begin for one, later in pairwise(down)), f"one node at a time: {down}"
    # A standby can learn of a new active node late. Then one write and one read fail.
    assert len([each for each in load.turned_away() if each.place == "name"]) <= 2, seen
    assert set(name_moves(lab, began).values()) == {1}, "each name moves once, to an upgraded site"

    # Each node was restarted once, the active node last.
    assert_lab_release(lab)
    assert sealed_nodes(lab) == []
    assert len(restart_order(run)) == 3
    assert restart_order(run)[-1] == active_before
    assert lab.active() != active_before
    assert not set(pids_before.values()) & set(server_pids(lab).values())
    for node in lab.nodes:  # otherwise a later rollback could start an older server with newer data
        assert lab.ssh(node, "ls -d /run/openbao-started-before", check=False) == ""

    # Operators have a tested snapshot and the bundle, and got no alert.
    assert "restored to a temporary server and unsealed there" in run.text
    assert bundle.read_text() == bundle_before
    assert alerts == set()


def test_only_the_operator_can_read_snapshots(lab: Lab) -> None:
    kept = list((lab.state / "snapshots").iterdir())
    assert kept
    assert {stat.S_IMODE(path.stat().st_mode) for path in kept} == {0o600}
    # Another scenario may be testing a snapshot at the same time.
    wait_for(lambda: not list(Path("/tmp").glob("snapshot-trial-*")), 60, "the end of all snapshot tests")


@pytest.mark.long
def test_a_second_upgrade_changes_nothing(lab: Lab, jwt: str) -> None:
    again = upgrade(lab, jwt)
    assert "No restart is needed" in again.text
    assert again.recap("changed") == 0


@pytest.mark.long
def test_a_downgrade_of_a_stopped_server_is_refused(lab: Lab, jwt: str) -> None:
    stopped = next(node for node in lab.nodes if node != lab.active())
    newer = "2.99.0"
    lab.ssh(
        stopped,
        f"systemctl stop openbao; cp -a /opt/openbao/{NEW} /opt/openbao/{newer}; ln -sfn {newer} /opt/openbao/current",
    )
    before = server_pids(lab)
    try:
        output = refusal(lab, jwt)
        assert f"{stopped} runs OpenBao {newer} and vault_version is '{NEW}', which is older" in output
        assert {node for node, pid in server_pids(lab).items() if pid != before[node]} == {stopped}
        assert sealed_nodes(lab) == []
    finally:
        lab.ssh(stopped, f"ln -sfn {NEW} /opt/openbao/current; systemctl restart openbao; rm -r /opt/openbao/{newer}")
        assert "No restart is needed" in upgrade(lab, jwt).text


def move_all_names_to_a_standby(lab: Lab, jwt: str) -> None:
    """Point all generic names to one standby. Otherwise a name may move twice: see docs/runbooks/upgrade-cluster.md."""
    standbys = [node.removeprefix("vault-") for node in lab.nodes if node != lab.active()]
    site = next(each for each in standbys if each not in held_sites(lab))  # the site of a rolled back node is still held
    lab.play("operate/move_endpoint.yml", "-e", f"to={site}", jwt=jwt)


def name_moves(lab: Lab, since: float) -> Counter[str]:
    """Return how often each generic name was moved since a time (seconds since the epoch)."""
    journals = [
        lab.ssh(node, f"journalctl --since=@{since:.0f} -t endpoint-failover -o cat --no-pager") for node in lab.nodes
    ]
    return Counter(re.findall(r"event=moved name=(\S+)", "\n".join(journals)))
