"""Three simulated checkers carry out a booked downtime."""

import random
from dataclasses import replace

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import metrics
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.simulation.faults import (
    SITES,
    Fault,
    apply,
    default_settings,
    random_history,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.simulation.service import (
    DOWNTIME,
    DRAIN_AHEAD,
    SimulatedService,
)
from testkit.unit.failover.histories import CHUNKS, HISTORIES
from testkit.unit.failover.invariants import InvariantError, Invariants, play

START = 150


def booked(at="infn"):
    """Return a service in which infn is active, and has a downtime from START on. The name's candidates: infn, ifca."""
    service = SimulatedService.make(default_settings(1), random.Random(1), Invariants(), at)  # noqa: S311
    service.leader = "infn"
    happens(service, 10, "booking", "infn", str(START - 10))
    return service


def happens(service, at, *fault):
    service.run(at)
    apply(service, Fault(at, *fault))


def state(service, at):
    """Run the simulation until `at`. Return the site that the name points to, and whether infn is the active node."""
    service.run(at)
    return *service.secondary.records.values(), service.leader == "infn"


def alarms(service, observer="iisas"):
    return {key for key, each in service.processes[observer].checker.memory.alarms.items() if each.told_at is not None}


def test_the_site_is_drained_in_time_and_not_earlier():
    service = booked()
    assert state(service, START - DRAIN_AHEAD - 5) == ("infn", True)
    assert state(service, START - DRAIN_AHEAD + 15) == ("ifca", False)


def test_a_booked_downtime_raises_an_alarm_only_if_the_site_stays_down():
    service = booked()
    happens(service, START, "site", "infn", "dark")
    service.run(START + DOWNTIME - 5)
    assert alarms(service) == alarms(service, "ifca") == set()
    service.run(START + DOWNTIME + 20)
    assert alarms(service) == {"observer infn", "site infn vault.services.test"}


def test_the_site_is_used_again_after_its_downtime():
    service = booked()
    happens(service, START + DOWNTIME + 5, "hold", "ifca", "0")
    assert state(service, START + DOWNTIME + 120)[0] == "infn"
    assert alarms(service) == set()


def test_a_booking_that_can_no_longer_be_read_is_carried_out_with_an_alarm(monkeypatch):
    service, read = booked(), SimulatedService._read
    service.run(50)
    monkeypatch.setattr(SimulatedService, "_read", lambda *given: (0.1, replace(read(*given)[1], bookings=None)))
    assert (state(service, START), alarms(service)) == (("ifca", False), {"bookings"})


def test_a_cancelled_booking_moves_nothing():
    service = booked()
    happens(service, 50, "booking", "infn", "cancelled")
    assert state(service, START) == ("infn", True)


@pytest.mark.parametrize(("down", "place"), [("ifca", "infn"), ("iisas", "ifca")])
def test_with_another_site_down_an_alarm_comes_first_and_nobody_steps_down(down, place):
    service = booked()
    happens(service, 20, "server", down, "dead")
    service.run(START - DRAIN_AHEAD - 5)
    checker = service.processes["infn"].checker
    assert "outage infn" in alarms(service, "infn")
    assert 'endpoint_failover_downtime_is_outage{site="infn"} 1' in metrics.lines(checker.settings, checker.memory, {})
    assert {state(service, at)[1] for at in range(START - DRAIN_AHEAD, START)} == {True}
    assert state(service, START)[0] == place


def test_a_name_moves_to_the_booked_site_if_no_other_serves():
    service = booked("ifca")
    happens(service, START - 40, "server", "ifca", "dead")
    assert state(service, START)[0] == "infn"


def test_a_name_leaves_the_booked_site_again_when_the_hold_of_the_other_expires():
    service = booked("ifca")
    happens(service, START, "hold", "ifca", "60")
    assert [state(service, START + seconds)[0] for seconds in (55, 100)] == ["infn", "ifca"]


def test_a_name_that_cannot_leave_the_booked_site_raises_an_alarm():
    service = booked()
    happens(service, 20, "dyndns", "", "down")
    service.run(START - 10)
    assert "outage infn" in alarms(service)


@pytest.mark.parametrize(("seconds", "expected"), [("60", False), ("0", True)])
def test_maintenance_of_another_site_raises_an_alarm_only_if_it_overlaps_the_downtime(seconds, expected):
    service = booked()
    happens(service, 15, "hold", "iisas", seconds)
    happens(service, 16, "server", "iisas", "dead")
    service.run(70)
    assert ("outage infn" in alarms(service, "ifca")) is expected


@pytest.mark.parametrize("chunk", range(CHUNKS))
def test_the_invariants_hold_in_random_histories_with_a_booking(chunk):
    for seed in range(chunk, HISTORIES // 5, CHUNKS):
        rng = random.Random(seed)  # noqa: S311
        booking = Fault(rng.uniform(1, 60), "booking", rng.choice(SITES), rng.choice(("60", "90")))
        try:
            play([*random_history(rng, 120), booking], default_settings(rng.choice((1, 2))), seed)
        except InvariantError as broken:
            raise AssertionError(f"seed {seed}: {broken}") from None
