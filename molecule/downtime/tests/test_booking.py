"""A downtime is booked for the site that serves the generic names and hosts the active node, and then it loses power."""

import json
import re
import time

import pytest

from testkit.lab import fedcloud_user
from testkit.lab.checkin import Checkin
from testkit.lab.load import HANG_SECONDS, STEP_DOWN_INTERRUPTIONS, count_interruptions, longest_interruption
from testkit.lab.rounds import Stage
from testkit.waiting import wait_for


@pytest.fixture(scope="module")
def stage(lab):
    lab.play("lab/resolver.yml", "--limit", "clients")
    lab.play("deploy/failover.yml", jwt=Checkin(lab).token("alice"))
    with Stage(lab).watched() as one:
        one.ready()
        fedcloud_user.install(lab)
        yield one


def at(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def checker(lab):
    return json.loads(lab.ssh("vault-iisas", "endpoint-failover status --now --json"))


def test_a_booking_is_listed_blocks_overlapping_work_and_can_be_cancelled(lab, stage, jwt):
    start = at(time.time() + 3600)
    run = lab.play("operate/drain_site.yml", "-e", f"site=ifca start={start} for=2h by=alice", jwt=jwt)
    assert "who will do that: alice, bob" in run.text
    assert checker(lab)["sites"]["ifca"]["hold"] is None
    assert "ifca has a downtime from" in lab.run("operate/show_status.yml").text
    refusals = {
        "start=": "start is empty",
        "start='2027-04-01 08:00-12:00' time_zone=Europe/Rome": "can be a range",
        "": "This work can last",
        f"start={start}": "It overlaps",
    }
    for options, message in refusals.items():
        refused = lab.run("operate/drain_site.yml", "-e", f"site=infn for=2h {options}", jwt=jwt)
        assert refused.returncode and message in refused.text, refused.output[-2000:]

    advice = re.findall(r"operate\.cancel_booking (-e site=\w+ -e start=[\w:-]+)", refused.text)[0]
    lab.play("operate/cancel_booking.yml", *advice.split(), jwt=jwt)

    assert checker(lab)["bookings"] == []


def test_a_booked_site_can_be_switched_off_without_interrupting_users_and_then_restored(lab, stage, jwt):
    stage.make_site_of_the_name_active()
    site = stage.site_of(stage.names[0])
    stage.ready()
    with fedcloud_user.never_fails(lab):
        began = time.monotonic()
        lab.play("operate/drain_site.yml", "--check", "-e", f"site={site} start={at(time.time() + 3600)} for=1h", jwt=jwt)
        assert checker(lab)["bookings"] == []
        ahead = 60 + 2 * (time.monotonic() - began)  # one minute, plus time for the playbook on a busy machine
        start = int(time.time() + ahead)
        lab.play("operate/drain_site.yml", "-e", f"site={site} start={at(start)} for=1h", jwt=jwt)
        wait_for(lambda: time.time() >= start, ahead + 10, "the downtime to start")

        assert lab.active() != f"vault-{site}"
        with stage.faults.host_stopped(f"vault-{site}") as struck:
            wait_for(lambda: checker(lab)["observers"][site]["fresh"] is False, 60, "the site to be missed")
            assert [each for each in checker(lab)["alarms"] if each["told"]] == []
            stage.user.await_success(time.monotonic(), 60)
    operations = [each for each in stage.user.operations if each.at >= began]
    assert stage.address(site) not in {each.address for each in operations if each.at >= struck}
    assert count_interruptions(each for each in operations if each.at < struck) <= STEP_DOWN_INTERRUPTIONS
    assert count_interruptions(each for each in operations if each.at >= struck) == 0
    assert longest_interruption(operations) < HANG_SECONDS

    lab.play("operate/restore_site.yml", "-e", f"site={site}", jwt=jwt)
    assert f"is answered by {site}" in lab.play("operate/move_endpoint.yml", "-e", f"to={site}").text
