"""The command line, and the checker as cron starts it."""

import itertools
import json
import os
import re
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import move_requests
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.main import main
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.memory import Memory
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import DnsAnswer, Place, Score
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Rules
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.state import StateFile
from testkit.stand_ins import failover_servers
from testkit.stand_ins.failover_servers import GENEROUS_TIMEOUT, DnsServer, eventually, in_time, with_addresses
from testkit.unit.failover.command_line import PROGRAM, run_checker, write_settings
from testkit.unit.failover.sites import NAME, SECOND, SITES, Sites, name_of, settings_of

PACKAGE = "ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover"
# The shortest valid intervals.
QUICK = replace(Rules(), interval=0.4, retry=0.2, timeout=2.0, dns_timeout=1.5, shared_interval=1.0)


@pytest.fixture
def file(tmp_path: Path, authority: failover_servers.Authority) -> Path:
    """Settings of a checker that cannot reach any server."""
    names = (name_of(tmp_path, port=9), name_of(tmp_path, SECOND, port=9))
    return write_settings(tmp_path, settings_of(tmp_path, *names, ca_file=authority.ca_file))


def write_healthy_state(directory: Path, ago: float = 0.0) -> None:
    """Write a state file: the last check was `ago` seconds ago, and both names are at infn."""
    now = time.monotonic() - ago
    memory = Memory(
        scores={name: dict.fromkeys(SITES, Score(serving=True, since=now)) for name in (NAME, SECOND)},
        places={name: Place("infn", ("infn",)) for name in (NAME, SECOND)},
        checked_at=now,
    )
    StateFile(directory / "state").save(memory, {name: (DnsAnswer("ns1", ("127.0.0.12",)),) for name in (NAME, SECOND)})


# --- wrong usage


@pytest.mark.parametrize("arguments", [[], ["fly"], ["status", "--json", "--nagios"], ["move"], ["check", "--twice"]])
def test_wrong_usage_ends_with_status_2(arguments: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit) as caught:
        main(arguments)
    assert (caught.value.code, "usage:" in capsys.readouterr().err) == (2, True)


def test_help_names_each_command(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit):
        main(["--help"])
    output = capsys.readouterr().out
    assert all(each in output for each in ("check", "status", "move", "nudge", "reach", "validate", "docs/failover.md"))


@pytest.mark.parametrize("command", ["check", "status", "nudge", "reach", "validate", "move --to infn"])
def test_without_settings_each_command_says_what_to_do(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], command: str
) -> None:
    assert run_checker(tmp_path / "gone.json", *command.split()) == 1
    captured = capsys.readouterr()
    assert captured.out == "" and "gone.json cannot be read" in captured.err and "Traceback" not in captured.err


def test_all_errors_in_the_settings_are_reported_together(file: Path, capsys: pytest.CaptureFixture[str]) -> None:
    content = json.loads(file.read_text())
    content["check"] |= {"fall": 1, "lease_time": 1.0}
    content["names"][0] |= {"port": 0}
    content["names"][0]["servers"][0] |= {"address": "ns1.test", "port": 70000}
    content["names"][1]["dyndns"]["url"] = "https://dyndns.test:99999/nic/update"
    file.write_text(json.dumps(content))
    assert run_checker(file, "validate") == 1
    stderr = capsys.readouterr().err
    for fragment in ("check.fall is 1", "check.lease_time is 1", "port of", "ns1.test", "70000", "99999"):
        assert fragment in stderr


def test_valid_settings_give_no_output(file: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert (run_checker(file, "validate"), *capsys.readouterr()) == (0, "", "")


# --- status


def test_status_has_three_formats(file: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert (run_checker(file, "status", "--nagios"), capsys.readouterr().out[:7]) == (3, "UNKNOWN")
    write_healthy_state(tmp_path)
    assert (run_checker(file, "status", "--nagios"), capsys.readouterr().out[:2]) == (0, "OK")
    assert run_checker(file, "status") == 0
    assert re.match("The checker at iisas checked [0-9]+ s ago", capsys.readouterr().out)
    assert run_checker(file, "status", "--json") == 0
    assert json.loads(capsys.readouterr().out)["names"][NAME]["at"] == "infn"


@pytest.mark.parametrize("form", [[], ["--json"]])
def test_status_of_a_checker_that_makes_no_checks_is_an_error(
    file: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str], form: list[str]
) -> None:
    write_healthy_state(tmp_path, ago=91.0)
    assert run_checker(file, "status", *form) == 1
    assert "has made no check for 2 min" in capsys.readouterr().out


def test_nagios_gets_unknown_if_the_settings_cannot_be_read(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert run_checker(tmp_path / "gone.json", "status", "--nagios") == 3
    assert capsys.readouterr().out.startswith("UNKNOWN: The settings ")


# --- move and nudge


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ("--to iisas", "iisas is not a candidate of"),
        ("--to nowhere", "nowhere is not a candidate of"),
        ("--to infn --name other.test", "There is no generic name other.test"),
    ],
)
def test_an_impossible_move_is_refused(
    file: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str], arguments: str, expected: str
) -> None:
    assert run_checker(file, "move", *arguments.split()) == 1
    assert expected in capsys.readouterr().err
    assert not (tmp_path / "state" / move_requests.FILE).exists()


def test_a_move_without_a_running_checker_fails_with_an_explanation(
    file: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """A stale state file does not count as success, even if it shows the name at the requested site."""
    write_healthy_state(tmp_path)
    for site in ("ifca", "infn"):
        with in_time():
            assert run_checker(file, "move", "--to", site, "--timeout", "0.5") == 1
        stderr = capsys.readouterr().err
        assert f"Not moved to {site} within 0.5 s" in stderr and "The checker made no check" in stderr
        assert move_requests.read(tmp_path / "state") == {}


def test_nudge_without_a_running_checker_is_an_error(file: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert run_checker(file, "nudge") == 1
    assert "Check that cron runs" in capsys.readouterr().err


def test_the_reach_command_reports_names_without_an_address(
    file: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    content = json.loads(file.read_text())
    with DnsServer(with_addresses("127.0.0.12")) as dns:
        for name in content["names"]:
            name["servers"][0]["port"] = dns.port
        content["names"][1]["servers"][0]["port"] = failover_servers.free_port(["127.0.0.1"])
        file.write_text(json.dumps(content))
        assert run_checker(file, "reach") == 1
    first, second = capsys.readouterr().out.splitlines()
    assert first == f"{NAME}:9 is at infn (127.0.0.12), which does not answer: connect: connection refused"
    assert second.startswith(f"{SECOND} has no address in DNS (ns1: ")


# --- root


def test_a_command_run_as_root_switches_to_the_checkers_user(
    file: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Otherwise the checker could not read the files that root writes."""
    became: list[tuple[str, object]] = []
    owner = os.stat_result((0o40700, 1, 1, 1, 4711, 4712, 0, 0, 0, 0))
    stat = Path.stat
    monkeypatch.setattr(Path, "stat", lambda self, **how: owner if self.name == "state" else stat(self, **how))
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    for function in ("setgroups", "setgid", "setuid"):
        monkeypatch.setattr(os, function, lambda value, function=function: became.append((function, value)))
    run_checker(file, "status")
    assert became == [("setgroups", []), ("setgid", 4712), ("setuid", 4711)]


# --- runs, as cron starts them


@contextmanager
def started(file: Path, *arguments: str) -> Iterator[subprocess.Popen[str]]:
    command = [
        sys.executable,
        "-m",
        "module_utils.programs.endpoint_failover.main",
        "--settings",
        str(file),
        "check",
        *arguments,
    ]
    process = subprocess.Popen(
        command, env={"PYTHONPATH": PROGRAM}, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    )
    try:
        yield process
    finally:
        process.kill()
        process.communicate(timeout=GENEROUS_TIMEOUT)


@pytest.fixture
def busy(sites: Sites, tmp_path: Path) -> Iterator[tuple[Sites, Path, list[float]]]:
    """Yield three mock sites that accept checker reports, the settings file, and a list of the reports' arrival times."""
    beats: list[float] = []

    def note(_: failover_servers.Request) -> dict[str, Any]:
        beats.append(time.monotonic())
        return {"data": {"created_time": "2026-11-23T18:00:47Z", "version": len(beats)}}

    sites.answers["operations/data/failover/views/iisas"] = (200, note)
    with DnsServer(with_addresses("127.0.0.12")) as dns:
        name = name_of(tmp_path, port=sites.settings.names[0].port, dns_ports=(dns.port,))
        sites.settings = replace(sites.settings, names=(name,), rules=QUICK)
        yield sites, write_settings(tmp_path, sites.settings), beats


def memory_of(sites: Sites, wanted: Callable[[Memory], bool]) -> Callable[[], bool]:
    return lambda: wanted(StateFile(sites.settings.state_dir).load()[0])


def test_the_once_option_makes_a_single_check(busy: tuple[Sites, Path, list[float]]) -> None:
    sites, file, beats = busy
    with started(file, "--once") as once:
        assert once.wait(GENEROUS_TIMEOUT) == 0
        assert once.stdout is not None and once.stdout.read() == ""
    assert len(beats) >= len(SITES)
    assert StateFile(sites.settings.state_dir).load()[0].checked_at is not None


def test_runs_follow_each_other_without_a_gap(busy: tuple[Sites, Path, list[float]]) -> None:
    sites, file, beats = busy
    up = memory_of(sites, lambda memory: all(each.serving for each in memory.scores.get(NAME, {"x": Score()}).values()))
    with started(file) as first:
        eventually(up)
        with started(file) as second:
            assert first.wait(GENEROUS_TIMEOUT) == 0
            seen = len(beats)
            eventually(lambda: len(beats) > seen + 6)
            gaps = [later - earlier for earlier, later in itertools.pairwise(beats)]
            assert max(gaps) < GENEROUS_TIMEOUT / 2, gaps  # without a takeover it would be up to 60 s
            assert up()  # the new run has the state of the previous one
            second.send_signal(signal.SIGTERM)
            assert second.wait(GENEROUS_TIMEOUT) == 0
        assert first.stdout is not None and "Traceback" not in first.stdout.read()
    assert len(sites.asked("login")) == 1  # the new run reuses the token of the previous one


@contextmanager
def start_idle_run(sites: Sites, file: Path) -> Iterator[None]:
    """Start a run without faults that does not read the holds again by itself."""
    sites.settings = replace(sites.settings, rules=replace(QUICK, shared_interval=1000.0))
    write_settings(file.parent, sites.settings)
    for other in ("infn", "ifca"):
        view = {"data": {"names": {}}, "metadata": {"version": 7}}
        sites.answers[f"operations/data/failover/views/{other}"] = (200, {"data": view})
    with started(file):
        eventually(memory_of(sites, lambda memory: memory.checked_at is not None and not memory.alert))
        yield


def test_nudge_triggers_a_check(busy: tuple[Sites, Path, list[float]]) -> None:
    sites, file, _ = busy
    with start_idle_run(sites, file):
        asked = len(sites.asked("metadata/holds"))
        assert run_checker(file, "nudge") == 0
        eventually(lambda: len(sites.asked("metadata/holds")) > asked)


def test_status_now_waits_for_a_new_check(busy: tuple[Sites, Path, list[float]], capsys: pytest.CaptureFixture[str]) -> None:
    sites, file, _ = busy
    with start_idle_run(sites, file):
        for _ in range(2):
            asked, began = len(sites.asked("metadata/holds")), time.monotonic()
            assert run_checker(file, "status", "--json", "--now") == 0
            assert json.loads(capsys.readouterr().out)["age"] < time.monotonic() - began
            assert len(sites.asked("metadata/holds")) > asked


def test_status_now_without_a_running_checker_does_not_wait(
    file: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(time, "sleep", lambda _: pytest.fail("It must not wait."))
    assert run_checker(file, "status", "--json", "--now") == 1
    found = json.loads(capsys.readouterr().out)
    assert (found["running"], found["age"]) == (False, None)


def test_status_now_ends_after_a_timeout(
    file: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(f"{PACKAGE}.main.CHECK_TIMEOUT", 0.2)
    monkeypatch.setattr(f"{PACKAGE}.move_requests.trigger_check", lambda _: True)
    assert run_checker(file, "status", "--json", "--now") == 1
    assert json.loads(capsys.readouterr().out)["age"] is None


def damaged_ca(file: Path) -> None:
    Path(json.loads(file.read_text())["ca_file"]).write_text("-----BEGIN CERTIFICATE-----\nno base64")


def damaged_settings(file: Path) -> None:
    file.write_text("{")


def no_state_directory(file: Path) -> None:
    content = json.loads(file.read_text())
    file.write_text(json.dumps({**content, "state_dir": str(file.parent / "gone")}))


def no_package(file: Path) -> None:
    """Replace the package dns by one that cannot be imported."""
    (file.parent / "dns.py").write_text("raise ModuleNotFoundError('No module named dns')")


def an_error_that_quotes_a_secret(file: Path) -> None:
    """Make the start fail with an error that contains a secret, as http.client does for an invalid header."""
    (file.parent / "dns.py").write_text("raise ValueError('Invalid header value s.secret')")


@pytest.mark.parametrize(
    ("damage", "expected"),
    [
        (an_error_that_quotes_a_secret, "ValueError. Run egi.secrets.deploy.failover"),
        (damaged_ca, "cannot be read"),
        (damaged_settings, "settings.json"),
        (no_state_directory, "cannot be opened"),
        (no_package, "No module named dns. Run egi.secrets.deploy.failover"),
    ],
)
def test_an_error_at_the_start_is_in_the_journal(
    tmp_path: Path, authority: failover_servers.Authority, damage: Callable[[Path], None], expected: str
) -> None:
    ca_file = tmp_path / "ca.crt"
    ca_file.write_bytes(Path(authority.ca_file).read_bytes())
    file = write_settings(tmp_path, settings_of(tmp_path, name_of(tmp_path, port=9), ca_file=str(ca_file)))
    damage(file)
    text = """
import sys
from module_utils.programs.endpoint_failover import journal
from module_utils.programs.endpoint_failover.main import main
journal.SOCKET = sys.argv[2]
sys.exit(main(["--settings", sys.argv[1], "check", "--once"]))
"""
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as log:
        log.bind(str(tmp_path / "log"))
        result = subprocess.run(
            [sys.executable, "-c", text, str(file), str(tmp_path / "log")],
            env={"PYTHONPATH": f"{tmp_path}:{PROGRAM}"}, capture_output=True, text=True, check=False,
        )  # fmt: skip
        log.setblocking(False)
        line = log.recv(10_000).decode()
    assert result.returncode == 1
    assert "event=failed" in line
    assert expected in line
    assert "s.secret" not in line


def test_a_signal_during_the_start_does_not_end_the_run(file: Path) -> None:
    """A new run starts every minute, and the sender of the signal does not know that."""
    text = """
import os, signal, sys
from module_utils.programs.endpoint_failover import loop
from module_utils.programs.endpoint_failover.main import main
begin, nudge = loop.Run.__init__, loop.Run.trigger_check
def nudged(self, *given, **named):
    os.kill(os.getpid(), signal.SIGUSR1)
    begin(self, *given, **named)
loop.Run.__init__ = nudged
loop.Run.trigger_check = lambda self, *given: (print("handled"), nudge(self, *given))
sys.exit(main(["--settings", sys.argv[1], "check", "--once"]))
"""
    result = subprocess.run(
        [sys.executable, "-c", text, str(file)], env={"PYTHONPATH": PROGRAM}, capture_output=True, text=True, check=False
    )
    assert (result.returncode, result.stdout) == (0, "handled\n")


def test_expected_errors_give_no_traceback(tmp_path: Path, authority: failover_servers.Authority) -> None:
    """A run without a state directory, without sites, without DNS, without a log."""
    settings = settings_of(tmp_path, name_of(tmp_path, port=9), ca_file=authority.ca_file)
    file = write_settings(tmp_path, settings)
    with started(file, "--once") as alone:
        out, err = alone.communicate(timeout=GENEROUS_TIMEOUT)
    assert (alone.returncode, "Traceback" in out + err) == (0, False)
    for state_file in settings.state_dir.iterdir():
        state_file.unlink()
    settings.state_dir.rmdir()
    with started(file, "--once") as homeless:
        out, err = homeless.communicate(timeout=GENEROUS_TIMEOUT)
    assert homeless.returncode == 1
    assert "cannot be opened" in err and "Traceback" not in err
