"""The daily TLS connection test to the DynDNS server, and the command try-dyndns. The server runs on loopback."""

import datetime
import json
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import handshakes, status
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.handshakes import (
    AFTER_FAILURE,
    Handshake,
    Handshakes,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Settings
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.trials import DAY
from testkit.stand_ins import failover_servers
from testkit.stand_ins.failover_servers import GENEROUS_TIMEOUT, Authority, TcpServer, eventually, in_time
from testkit.unit.failover.command_line import run_checker, write_settings
from testkit.unit.failover.sites import NAME, RULES, SECOND, name_of, settings_of


def with_certificate(authority: Authority, hours: float) -> failover_servers.Behaviour:
    return failover_servers.responding(authority.context("dyndns.test", left=datetime.timedelta(hours=hours)), lambda _: b"")


@pytest.fixture
def server(authority: Authority, monkeypatch: pytest.MonkeyPatch) -> Iterator[TcpServer]:
    monkeypatch.setattr(handshakes, "SECOND_TRY", 0.0)
    with TcpServer(with_certificate(authority, 24)) as server:
        yield server


@pytest.fixture
def settings(tmp_path: Path, server: TcpServer, authority: Authority) -> Settings:
    names = [name_of(tmp_path, each, dyndns_port=server.port, dyndns_ca=authority.ca_file) for each in (NAME, SECOND)]
    return settings_of(
        tmp_path,
        *names,
        ca_file=authority.ca_file,
        rules=replace(RULES, dyndns_timeout=GENEROUS_TIMEOUT, lease_time=2 * GENEROUS_TIMEOUT),
    )


def after_a_run(settings: Settings) -> Handshakes:
    tracker = Handshakes(settings)
    tracker.refresh()
    eventually(lambda: tracker._thread is None or not tracker._thread.is_alive())
    return tracker


def let_pass(settings: Settings, seconds: float) -> None:
    found = handshakes.read(settings.state_dir)
    handshakes.store(settings.state_dir, {key: replace(each, at=each.at - seconds) for key, each in found.items()})


def test_all_names_share_one_daily_handshake_that_sends_no_request(settings: Settings, server: TcpServer) -> None:
    counted = []
    for seconds in (0, DAY - 600, 600, -365 * DAY):
        let_pass(settings, seconds)
        tracker = after_a_run(settings)
        counted.append(server.accepted)
    assert counted == [1, 1, 2, 3]
    assert (tracker.alarms(), tracker.reached(), server.requests) == ([], {NAME, SECOND}, [])


def test_an_expired_certificate_raises_an_alarm_that_clears_after_its_renewal(
    settings: Settings, server: TcpServer, authority: Authority
) -> None:
    server.behave = with_certificate(authority, -1)
    tracker = after_a_run(settings)
    [alarm] = tracker.alarms()
    assert f"DynDNS server dyndns.test:{server.port}: certificate: certificate has expired" in alarm.text
    assert tracker.reached() == set()

    server.behave = with_certificate(authority, 24)
    let_pass(settings, AFTER_FAILURE)
    assert after_a_run(settings).alarms() == []


def test_a_single_lost_connection_raises_no_alarm(settings: Settings, server: TcpServer) -> None:
    good = server.behave

    def first_fails(*given) -> None:
        behave = failover_servers.resetting if server.accepted == 1 else good
        behave(*given)

    server.behave = first_fails
    assert (after_a_run(settings).alarms(), server.accepted) == ([], 2)


@pytest.mark.parametrize(("left", "lifetime", "warns"), [(20, 365, True), (22, 365, False), (15, 45, False), (11, 45, True)])
def test_a_certificate_that_expires_soon_is_reported(left: int, lifetime: int, warns: bool) -> None:
    now = time.time()
    last = Handshake(now, "", now + (left - lifetime) * DAY, now + left * DAY)
    assert ("expires on" in handshakes.problem("dyndns.test", last)) == warns


def test_a_server_that_hangs_does_not_delay_a_check(settings: Settings, server: TcpServer) -> None:
    server.behave = failover_servers.silent
    tracker = Handshakes(settings)
    with in_time():
        tracker.refresh()
        eventually(lambda: server.accepted == 1)
        tracker.refresh()
    assert (tracker.results, server.accepted) == ({}, 1)


@pytest.mark.parametrize("content", ["", "[]", '{"a": 1}', json.dumps({"a": {"at": "today"}})])
def test_a_damaged_file_is_replaced(settings: Settings, content: str) -> None:
    (settings.state_dir / handshakes.FILE).write_text(content)
    assert after_a_run(settings).reached() == {NAME, SECOND}


def test_try_dyndns_connects_immediately_and_the_running_checker_gets_the_result(
    settings: Settings, server: TcpServer, authority: Authority, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    file, running = write_settings(tmp_path, settings), after_a_run(settings)
    assert run_checker(file, "try-dyndns") == 0
    assert "answers with a valid certificate" in capsys.readouterr().out

    server.behave = with_certificate(authority, -1)
    assert run_checker(file, "try-dyndns") == 1
    assert "certificate has expired" in capsys.readouterr().err
    running.refresh()
    assert len(running.alarms()) == 1
    assert "expired" in status.report(settings)["handshakes"][f"dyndns.test:{server.port}"]["error"]


def test_try_dyndns_update_fails_without_a_running_checker(
    settings: Settings, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert run_checker(write_settings(tmp_path, settings), "try-dyndns", "--update") == 1
    assert "is not running, so no update was sent" in capsys.readouterr().err
