"""Planned moves while a user works: no request fails, and a site that is needed cannot be drained."""

import time
from collections.abc import Callable
from functools import partial

import pytest

from testkit.lab import fedcloud_user
from testkit.lab.hosts import Run
from testkit.lab.load import HANG_SECONDS, STEP_DOWN_INTERRUPTIONS, count_interruptions, longest_interruption
from testkit.lab.rounds import Stage

TTL = 10  # seconds, the default of dyndns_server_ttl

pytestmark = pytest.mark.long


@pytest.fixture(scope="module", autouse=True)
def client(stage: Stage) -> None:
    stage.ready()
    fedcloud_user.install(stage.lab)


def play(stage: Stage, playbook: str, *arguments: str, jwt: str = "") -> Run:
    return stage.lab.play(f"operate/{playbook}.yml", *[word for given in arguments for word in ("-e", given)], jwt=jwt)


def refused(stage: Stage, playbook: str, *arguments: str, jwt: str = "") -> str:
    run = stage.lab.run(f"operate/{playbook}.yml", *[word for given in arguments for word in ("-e", given)], jwt=jwt)
    assert run.returncode != 0, run.output[-3000:]
    return run.text


def interruptions(stage: Stage, work: Callable[[], None]) -> int:
    """Return how often planned work interrupts a user who retries once after a second. `fedcloud` must never fail."""
    stage.ready()
    began = time.monotonic()
    with fedcloud_user.never_fails(stage.lab):
        work()
    stage.user.await_success(time.monotonic(), 60)
    operations = [each for each in stage.user.operations if each.at >= began]
    assert longest_interruption(operations) < HANG_SECONDS
    return count_interruptions(operations)


def test_generic_names_can_be_moved_to_another_site_and_back(stage: Stage) -> None:
    assert interruptions(stage, partial(move_there_and_back, stage)) == 0


def move_there_and_back(stage: Stage) -> None:
    for site in ("infn", "ifca"):
        run = play(stage, "move_endpoint", f"to={site}")
        assert f"vault.services.lab.test:8200 is answered by {site}" in run.text
        assert {stage.site_of(name) for name in stage.names} == {site}
    assert stage.ttl == TTL, "the DynDNS server gives a name that it moves another TTL"
    assert play(stage, "move_endpoint", "to=ifca").recap("changed") == 0
    one = play(stage, "move_endpoint", "to=infn", "name=secrets.egi.lab.test")
    assert [stage.site_of(name) for name in stage.names] == ["ifca", "infn"], one.text[-500:]


def test_impossible_requests_are_refused(stage: Stage, jwt: str) -> None:
    stage.ready()
    before = [stage.site_of(name) for name in stage.names]
    assert "site is 'mars'" in refused(stage, "drain_site", "site=mars", jwt=jwt)
    assert "No login found" in refused(stage, "drain_site", "site=ifca", "for=1h")
    with stage.faults.killed("vault-infn"):
        text = refused(stage, "drain_site", "site=ifca", "for=1h", jwt=jwt)
        assert "Without ifca only 1 of 3 members would be left, and 2 are needed" in text
        assert "No other site could take" in text
        assert "infn does not serve" in refused(stage, "move_endpoint", "to=infn")
        assert "infn is not available" in refused(stage, "restore_site", "site=infn", jwt=jwt)
    stage.ready()
    assert {stage.site_of(name) for name in stage.names} <= {*before, "ifca"}


def test_the_active_site_with_the_names_is_drained_stopped_started_and_released(stage: Stage, jwt: str) -> None:
    stage.ready()
    stage.make_site_of_the_name_active()
    site = stage.site_of(stage.names[0])
    assert interruptions(stage, partial(drain_stop_start_and_release, stage, site, jwt)) <= STEP_DOWN_INTERRUPTIONS


def drain_stop_start_and_release(stage: Stage, site: str, jwt: str) -> None:
    run = play(stage, "drain_site", f"site={site}", "for=2h", 'why="new disks"', "by=alice", jwt=jwt)
    assert f"{site} is drained" in run.text
    assert site not in {stage.site_of(name) for name in stage.names}
    assert stage.lab.active() != f"vault-{site}"
    again = play(stage, "drain_site", f"site={site}", "for=1h", "by=alice", jwt=jwt)
    assert again.recap("changed") == 0
    assert "is already held by alice" in refused(stage, "drain_site", f"site={site}", "for=1h", "by=bob", jwt=jwt)
    assert f"{site} is held by alice (new disks)" in refused(stage, "move_endpoint", f"to={site}")
    with stage.faults.host_stopped(f"vault-{site}") as struck:
        stage.user.await_success(time.monotonic(), 60)
        assert stage.address(site) not in {each.address for each in stage.user.operations if each.at >= struck}
    assert f"{site} is released" in play(stage, "restore_site", f"site={site}", jwt=jwt).text


def test_a_hold_with_a_time_limit_expires(stage: Stage, jwt: str) -> None:
    stage.ready()
    here = stage.site_of(stage.names[0])
    other = {"infn": "ifca", "ifca": "infn"}[here]
    play(stage, "drain_site", f"site={other}", "for=5s", "by=alice", jwt=jwt)
    time.sleep(6)  # longer than the hold
    stage.lab.ssh(f"vault-{here}", "runuser -u endpoint-failover -- endpoint-failover nudge")
    assert f"is answered by {other}" in play(stage, "move_endpoint", f"to={other}").text


def test_a_site_is_drained_and_released_without_ssh(stage: Stage, jwt: str) -> None:
    stage.ready()
    site = stage.site_of(stage.names[0])
    play(stage, "drain_site", f"site={site}", "ansible_port=1", jwt=jwt)
    assert site not in {stage.site_of(name) for name in stage.names}
    assert f"{site} is released" in play(stage, "restore_site", f"site={site}", "ansible_port=1", jwt=jwt).text
