"""Three simulated checkers send test updates."""

import random
from dataclasses import dataclass, field, replace

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import metrics, trials
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import Lease, Phase, Trial
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.simulation.faults import (
    SITES,
    Fault,
    apply,
    default_settings,
    random_history,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.simulation.service import (
    EPOCH,
    SimulatedService,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.steps import trial_update
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.trials import DAY
from testkit.unit.failover.histories import HISTORIES

NAME = "vault.services.test"
KEY = f"lease/{NAME}"


@dataclass
class Updates:
    """A Monitor that records test updates, moves, and test updates whose address differed from that on the primary."""

    trials: list[float] = field(default_factory=list)
    moves: list[str] = field(default_factory=list)
    crossed: list[float] = field(default_factory=list)

    def sent(self, service, observer, name, target):
        if service.processes[observer].checker.memory.lease(name).why != trials.WHY:
            self.moves.append(target)
            return
        self.trials.append(service.now)
        if service.primary.records[name] != target:
            self.crossed.append(service.now)

    def __getattr__(self, _):
        return lambda *_: None


def moved(days_ago):
    return Lease("ifca", Phase.DONE, "ifca", "infn", "ifca is down", at=EPOCH - days_ago * DAY)


def started(lease=None, seed=1):
    service = SimulatedService.make(default_settings(1), random.Random(seed), Updates(), "infn")  # noqa: S311
    if lease:
        service.store[KEY] = (lease, 1)
    set_account(service, "first")
    for process in service.processes.values():
        process.checker.may_try = [NAME]
    return service


def set_account(service, account):
    for process in service.processes.values():
        process.checker.accounts = {NAME: account}


def alarms(service):
    return [alarm.text for process in service.processes.values() for alarm in process.checker.memory.alarms.values()]


@pytest.mark.parametrize(("lease", "expected"), [(None, 1), (moved(27), 0), (moved(29), 1), (moved(-365), 1)])
def test_all_checkers_together_send_one_update_in_four_weeks(lease, expected):
    service = started(lease)
    service.run(400)
    assert (len(service.monitor.trials), service.monitor.moves, alarms(service)) == (expected, [], [])


def test_a_test_update_records_its_date_in_the_lease_and_keeps_the_last_move():
    service = started(moved(29))
    service.run(60)
    lease = service.store[KEY][0]
    assert replace(lease, trial=None) == moved(29)
    assert lease.trial.accepted == pytest.approx(EPOCH + service.monitor.trials[0], abs=5)


def test_a_checker_that_cannot_reach_the_server_sends_no_test_update():
    service = started()
    for process in service.processes.values():
        process.checker.may_try = []
    service.run(60)
    assert service.monitor.trials == []


@pytest.mark.parametrize("fault", ["its site is held", "a DNS server is down"])
def test_no_test_update_is_sent_while_the_site_is_held_or_a_dns_server_is_down(fault):
    service = started()
    service.hold("ifca", 0)
    if fault == "its site is held":
        service.hold("infn", 0)
    else:
        service.secondary.state = "down"
    service.run(400)
    assert service.monitor.trials == []


def test_a_wrong_secret_is_an_alarm_of_all_checkers_until_it_is_corrected():
    service = started(moved(29))
    service.dyndns = "refuses"
    service.run(1500)
    assert len(service.monitor.trials) == 1
    assert ["A test update failed: badauth" in alarm for alarm in alarms(service)] == [True] * 3
    checker = service.processes["infn"].checker
    lines = set(metrics.lines(checker.settings, checker.memory, {}))
    assert {f'endpoint_failover_dyndns_problem{{name="{NAME}"}} 1', "endpoint_failover_alarms 0"} <= lines
    assert f'endpoint_failover_dyndns_accepted_timestamp_seconds{{name="{NAME}"}} {round(moved(29).at)}' in lines

    service.dyndns = "up"
    set_account(service, "corrected")
    service.run(1560)
    assert len(service.monitor.trials) > 1
    assert alarms(service) == []


def test_an_unresponsive_server_raises_an_alarm_after_the_second_test_update():
    service = started(moved(29))
    service.dyndns = "hung"
    service.run(trials.FIRST_WAIT - 10)
    assert alarms(service) == []
    service.run(trials.FIRST_WAIT + 90)
    assert len(alarms(service)) == 3
    assert service.store[KEY][0].trial.wait == 4 * trials.FIRST_WAIT


def test_a_move_waits_while_an_update_without_a_response_may_arrive():
    service = started(moved(29))
    service.dyndns = "hung"
    while not service.store[KEY][0].lock:
        service.run(service.now + 0.5)
    unanswered, service.dyndns = service.now, "up"
    service.hold("infn", 0)
    for process in service.processes.values():
        process.checker.memory.shared_at = float("-inf")
    service.run(unanswered + service.settings["infn"].rules.lease_time - 1)
    assert service.monitor.moves == []
    service.run(unanswered + 90)
    assert service.monitor.moves == ["ifca"]


def test_a_failed_move_keeps_the_date_of_the_last_test_update():
    service = started(moved(3))
    service.dyndns = "refuses"
    apply(service, Fault(0, "server", "infn", "dead"))
    service.run(60)
    lease = service.store[KEY][0]
    assert (lease.phase, lease.trial) == (Phase.FAILED, Trial(moved(3).at, moved(3).at))


@pytest.mark.long
def test_a_test_update_never_overlaps_a_move(monkeypatch):
    """A test update is due at all times, while sites fail and names move."""
    monkeypatch.setattr(trials, "is_due", lambda *_: True)
    monkeypatch.setattr(trial_update, "TRIAL_REPEAT", 0.0)
    sent = moves = 0
    for seed in range(HISTORIES // 2):
        service = started(seed=seed)
        rng = random.Random(seed)  # noqa: S311
        holds = [Fault(at, "hold", rng.choice(SITES), "8") for at in range(20, 120, 10)]
        for fault in (*random_history(rng, 120.0), *holds):
            service.schedule(fault.at, lambda fault=fault, service=service: apply(service, fault))
        service.run(140)
        assert service.monitor.crossed == [], f"seed {seed}"
        sent, moves = sent + len(service.monitor.trials), moves + len(service.monitor.moves)
    assert min(sent, moves) > HISTORIES // 2


def test_no_test_update_is_sent_if_the_name_has_just_moved():
    service = started(moved(29))
    while service.store[KEY][1] == 1:
        service.run(service.now + 0.001)
    service.primary.records[NAME] = service.secondary.records[NAME] = "ifca"
    service.run(60)
    assert (len(service.monitor.trials), service.monitor.crossed, service.primary.records[NAME]) == (1, [], "ifca")
