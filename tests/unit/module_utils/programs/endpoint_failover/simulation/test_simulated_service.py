"""Faults of the simulated service have the effects that they have on real servers."""

import json
import random
import re
from unittest import mock

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.main import main
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import problems
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.simulation.faults import (
    SITES,
    WHAT,
    Fault,
    apply,
    default_settings,
    random_history,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.simulation.service import (
    SimulatedService,
)


@pytest.fixture
def service() -> SimulatedService:
    service = SimulatedService.make(default_settings(), random.Random(1), mock.Mock(), "infn")  # noqa: S311
    service.leader = "iisas"
    return service


@pytest.mark.parametrize("names", [1, 2])
def test_the_settings_of_the_simulation_are_valid(names: int) -> None:
    assert [problems(settings) for settings in default_settings(names).values()] == [[], [], []]


def test_random_histories_have_all_kinds_of_faults() -> None:
    found = {(fault.what, fault.to) for seed in range(400) for fault in random_history(random.Random(seed), 120.0)}  # noqa: S311

    kinds = {(what, to) for what, become in WHAT.items() for to in become if what != "booking"}  # test_bookings.py adds it
    assert kinds <= found | {("clock", "0")}


@pytest.mark.parametrize("state", ["dead", "hung", "sealed", "slow"])
def test_a_simulated_server_fault_makes_only_its_site_unavailable(service: SimulatedService, state: str) -> None:
    apply(service, Fault(0, "server", "infn", state))

    assert [service.serves(site) for site in SITES] == [True, False, True]


@pytest.mark.parametrize("state", ["ok", "laggy"])
def test_a_simulated_site_is_available_while_its_server_works(service: SimulatedService, state: str) -> None:
    apply(service, Fault(0, "server", "infn", state))

    assert service.serves("infn")


@pytest.mark.parametrize("how", ["cut", "one-way"])
def test_a_site_cut_from_the_active_node_does_not_serve(service: SimulatedService, how: str) -> None:
    apply(service, Fault(0, "link", "iisas-infn", how))

    assert (service.serves("infn"), service.leader) == (False, "iisas")


def test_a_stalled_active_node_stays_active_and_no_site_serves(service: SimulatedService) -> None:
    apply(service, Fault(0, "server", "iisas", "stalled"))
    service.run(1.0)

    assert [service.serves(site) for site in SITES] == [False, False, False]
    assert service.leader == "iisas"


def test_another_node_becomes_active_after_an_election(service: SimulatedService) -> None:
    apply(service, Fault(0, "server", "iisas", "dead"))

    assert not service.leader
    service.run(4.0)
    assert service.leader in ("infn", "ifca")


def test_without_a_quorum_no_node_is_active(service: SimulatedService) -> None:
    apply(service, Fault(0, "server", "infn", "sealed"))
    apply(service, Fault(0, "site", "ifca", "dark"))
    service.run(10.0)

    assert (service.leader, service.serves("iisas")) == ("", False)


def test_a_powered_off_site_has_no_dns_and_no_checker(service: SimulatedService) -> None:
    apply(service, Fault(0, "site", "iisas", "dark"))

    assert (service.primary.up, service.dyndns, service.processes["iisas"].is_running) == (False, "down", False)


def test_a_hold_expires_by_the_clock_of_the_active_node(service: SimulatedService) -> None:
    apply(service, Fault(0, "hold", "infn", "40"))
    held = service.is_held("infn")
    apply(service, Fault(0, "clock", "iisas", "3600"))

    assert (held, service.is_held("infn")) == (True, False)


def test_the_command_prints_what_happens_and_draws_it(tmp_path, capsys):
    history, drawing = tmp_path / "faults.json", tmp_path / "faults.svg"
    history.write_text('[{"at": 20, "what": "server", "who": "infn", "to": "dead"}]')
    options = ["--set", "fall=2", "--history", str(history), "--duration", "120", "--svg", str(drawing)]

    assert main(["--settings", str(tmp_path / "none"), "simulate", *options]) == 0

    printed = capsys.readouterr().out
    assert "vault.services.test was moved from infn to ifca: infn is down: refused." in printed
    in_dns, for_users = map(float, re.findall(r"test: ([\d.]+) s", printed))
    assert 0 < in_dns < 15
    assert for_users == pytest.approx(in_dns + 30, abs=3), "half of the TTL"
    assert printed.endswith("updates sent: 1\n")
    assert drawing.read_text().startswith("<svg")


@pytest.mark.parametrize(
    ("options", "fault", "expected"),
    [
        (["--set", "fal=2"], {}, "RULE=VALUE"),
        (["--set", "interval=nan"], {}, "RULE=VALUE"),
        (["--duration", "0"], {}, "above 0"),
        ([], {"who": "nowhere"}, "not one of"),
        ([], {"to": "asleep"}, "There is no fault"),
        ([], {"what": "hold", "to": "soon"}, "soon"),
        ([], {"at": -1}, "must be 0 or more seconds"),
    ],
)
def test_simulate_reports_invalid_input(options, fault, expected, tmp_path, capsys):
    (tmp_path / "faults.json").write_text(json.dumps([{"at": 1, "what": "server", "who": "infn", "to": "dead"} | fault]))

    assert main(["simulate", "--default-rules", "--history", str(tmp_path / "faults.json"), *options]) == 1
    assert expected in capsys.readouterr().err
