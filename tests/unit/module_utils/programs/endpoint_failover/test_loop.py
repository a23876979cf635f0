"""Runs of the checker, with servers on loopback and with faults of its own host."""

import socket
import ssl
import threading
import time
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import (
    dns_lookup,
    journal,
    loop,
    metrics,
    move_requests,
    probe,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.effects import Fence, Notify, SendUpdate
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.errors import SettingsError
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.loop import Run
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import (
    Place,
    ProbeStatus,
    UpdateStatus,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Settings, Site
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.state import FILE, StateFile
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.steps.alarms import ALARM_CHECKS
from testkit.messages import Mentions
from testkit.stand_ins import failover_servers
from testkit.stand_ins.failover_servers import GENEROUS_TIMEOUT, Authority, DnsServer, TcpServer, in_time, with_addresses
from testkit.unit.failover.sites import HOST_SECRET, NAME, SITES, Sites, name_of

WRITTEN = {"data": {"created_time": "2026-11-23T18:00:47.25Z", "version": 7}}
VIEW = "operations/data/failover/views/iisas"


@dataclass
class Environment:
    """Three sites that accept reports, two DNS servers, a DynDNS server, and the log."""

    sites: Sites
    dns: list[DnsServer]
    dyndns: TcpServer
    log: socket.socket
    answer: bytes = failover_servers.http(200, "good 127.0.0.13")

    @property
    def settings(self) -> Settings:
        return self.sites.settings

    def logged(self) -> list[str]:
        lines = []
        while True:
            try:
                lines.append(self.log.recv(65536).decode())
            except BlockingIOError:
                return lines

    def heartbeats(self) -> int:
        return len(self.sites.asked(VIEW))


@pytest.fixture
def env(
    sites: Sites, tmp_path: Path, authority: Authority, certified: ssl.SSLContext, monkeypatch: pytest.MonkeyPatch
) -> Iterator[Environment]:
    sites.answers[VIEW] = (200, WRITTEN)
    for other in ("infn", "ifca"):
        view = {"names": {NAME: dict.fromkeys(SITES, "up")}}
        sites.answers[f"operations/data/failover/views/{other}"] = (
            200,
            {"data": {"data": view, "metadata": {"version": 7}}},
        )
    with ExitStack() as stack:
        dns = [stack.enter_context(DnsServer(with_addresses("127.0.0.12"))) for _ in range(2)]
        behave = failover_servers.responding(certified, lambda _: environment.answer)
        dyndns = stack.enter_context(TcpServer(behave))
        log = stack.enter_context(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        log.bind(str(tmp_path / "log"))
        log.setblocking(False)
        monkeypatch.setattr(journal, "SOCKET", str(tmp_path / "log"))
        environment = Environment(sites, dns, dyndns, log)
        name = name_of(
            tmp_path,
            port=sites.settings.names[0].port,
            dns_ports=tuple(each.port for each in dns),
            dyndns_port=dyndns.port,
            dyndns_ca=authority.ca_file,
        )
        sites.settings = replace(
            sites.settings, names=(name,), fence_file=str(tmp_path / "fence"), textfile=str(tmp_path / "failover.prom")
        )
        yield environment


def test_a_check_probes_all_sites_and_names_and_saves_the_results(
    env: Environment, capsys: pytest.CaptureFixture[str]
) -> None:
    run = Run(env.settings)
    for _ in range(3):
        wait = run.check()

    memory, answers = StateFile(env.settings.state_dir).load()
    assert {site: score.serving for site, score in memory.scores[NAME].items()} == dict.fromkeys(SITES, True)
    assert memory.places[NAME] == Place("infn", ("infn", "infn"))
    assert [answer.server for answer in answers[NAME]] == ["ns1", "ns2"]
    assert memory.cluster_offset is not None
    assert wait == env.settings.rules.interval
    assert 'site="infn"} 1' in Path(env.settings.textfile).read_text()
    output, complaints = capsys.readouterr()  # cron mails the output
    assert {line.partition(" at ")[0] for line in output.splitlines()} <= {"The checker"}  # there are no other checkers
    assert complaints == ""
    assert env.dyndns.requests == []


def test_a_check_ends_in_time_if_all_servers_hang(env: Environment) -> None:
    for server in env.sites.servers.values():
        server.behave = failover_servers.silent
    for dns_server in env.dns:
        dns_server.answer = failover_servers.mute
    run = Run(env.settings)
    with in_time():
        run.check()  # with the first attempt to log in
        run.check()
    # One login, which is not repeated soon, and two probes.
    assert [each.accepted for each in env.sites.servers.values()] == [3, 3, 3]
    assert {each.kind for each in run.checker.memory.outcomes[NAME].values()} == {ProbeStatus.SITE_FAULT}


def test_an_unexpected_error_in_one_probe_does_not_stop_the_others(
    env: Environment, monkeypatch: pytest.MonkeyPatch
) -> None:
    def broken(site: Site, *rest: Any) -> probe.SiteProbe:
        if site.address == SITES["ifca"]:
            raise RuntimeError("never seen before")
        return probe.probe(site, *rest)

    monkeypatch.setattr(loop, "probe", broken)
    monkeypatch.setattr(dns_lookup, "lookup", lambda *_: 1 / 0)
    run = Run(env.settings)
    run.check()
    found = run.checker.memory.outcomes[NAME]
    assert (found["infn"].kind, found["ifca"].kind) == (ProbeStatus.OK, ProbeStatus.SITE_FAULT)
    assert found["ifca"].why == "RuntimeError: never seen before"
    assert run.checker.memory.places[NAME].silent == ("ns1", "ns2")


def test_a_refused_checker_logs_in_again_and_raises_an_alarm(env: Environment, capsys: pytest.CaptureFixture[str]) -> None:
    env.sites.answers[VIEW] = (403, {"errors": ["permission denied"]})
    env.sites.answers["auth/approle/login"] = (400, {"errors": ["invalid secret id"]})
    env.sites.settings = replace(env.settings, rules=replace(env.settings.rules, timeout=GENEROUS_TIMEOUT))
    run = Run(env.settings)
    run.cluster = env.sites.cluster()  # its clock stands still, so the next login is never due
    for _ in range(5):
        run.check()

    output = capsys.readouterr().out
    assert "invalid secret id" in output and "refuses this checker" in output
    assert {each.kind for each in run.checker.memory.outcomes[NAME].values()} == {ProbeStatus.FORBIDDEN}
    assert len(env.sites.asked("login")) == 1
    assert env.dyndns.requests == []


# --- signals and requests


def test_a_stopped_run_saves_its_state(env: Environment) -> None:
    run = Run(env.settings)
    threading.Timer(0.5, run.stop).start()
    with in_time():
        run.run()
    assert StateFile(env.settings.state_dir).load()[0] == run.checker.memory


def test_a_run_ends_after_its_configured_duration(env: Environment) -> None:
    with in_time():
        Run(replace(env.settings, rules=replace(env.settings.rules, run_for=0.5))).run()


def test_a_triggered_check_starts_at_once_and_reads_the_holds(env: Environment) -> None:
    env.sites.answers["sys/step-down"] = (405, {"errors": []})  # the ping succeeds
    rare = replace(env.settings.rules, interval=3600.0, shared_interval=3600.0)
    run = Run(replace(env.settings, rules=rare), dry_run=True)  # without a test update, which also reads the holds
    failover_servers.eventually(
        lambda: run.check() == rare.interval
    )  # until the sites count as up, every check reads the holds
    asked = len(env.sites.asked("metadata/holds"))
    run.check()
    assert len(env.sites.asked("metadata/holds")) == asked
    checked_at = run.checker.memory.checked_at
    going = threading.Thread(target=run.run)
    going.start()
    try:
        failover_servers.eventually(lambda: run.checker.memory.checked_at != checked_at)
        run.trigger_check()
        failover_servers.eventually(lambda: len(env.sites.asked("metadata/holds")) > asked)
    finally:
        run.stop()
        going.join(GENEROUS_TIMEOUT)
    assert not going.is_alive()


def test_many_triggers_do_not_block(env: Environment) -> None:
    """Signals can arrive at any time, also while the run wakes up."""
    run = Run(replace(env.settings, rules=replace(env.settings.rules, run_for=0.5)))
    for _ in range(20_000):
        run.trigger_check()
    with in_time():
        run.run()


def test_a_completed_move_request_is_removed(env: Environment) -> None:
    run = Run(env.settings)
    move_requests.add(env.settings.state_dir, {NAME: "ifca"}, 60)
    run.check()
    assert (run.checker.requested_sites, move_requests.read(env.settings.state_dir)) == ({NAME: "ifca"}, {NAME: "ifca"})
    for dns_server in env.dns:
        dns_server.answer = with_addresses("127.0.0.13")
    run.check()
    assert move_requests.read(env.settings.state_dir) == {}


# --- effects


def test_an_update_is_sent_and_logged_without_the_secret(env: Environment) -> None:
    reply = Run(env.settings)._execute(SendUpdate(NAME, "ifca"))
    assert reply.status is UpdateStatus.SENT
    assert env.dyndns.requests[0].path.endswith("myip=127.0.0.13")
    (line,) = env.logged()
    assert f'event=update name={NAME} to=ifca answer="good 127.0.0.13"' in line
    assert HOST_SECRET not in line


def test_fencing_creates_a_file(env: Environment, tmp_path: Path) -> None:
    Run(env.settings)._execute(Fence())
    assert (tmp_path / "fence").stat().st_mode & 0o777 == 0o600


def test_failed_fencing_raises_an_alarm(env: Environment, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    Run(replace(env.settings, fence_file=str(tmp_path / "gone" / "fence")))._execute(Fence())
    assert "cannot be stopped" in capsys.readouterr().out


def test_each_event_is_one_line_in_the_log(env: Environment, capsys: pytest.CaptureFixture[str]) -> None:
    run = Run(env.settings)
    run._execute(Notify("moved", 'to "ifca"\nevent=alarm', {"name": NAME, "why": "a b", "to": "ifca", "empty": ""}))
    (line,) = env.logged()
    assert line.endswith(f"""event=moved name={NAME} why="a b" to=ifca empty="" text="to 'ifca' event=alarm\"""")
    assert capsys.readouterr().out == 'to "ifca"\nevent=alarm\n'


def test_events_are_logged_even_if_standard_output_is_closed(env: Environment, monkeypatch: pytest.MonkeyPatch) -> None:
    class Gone:
        def write(self, _: str) -> None:
            raise BrokenPipeError

        def flush(self) -> None:
            raise BrokenPipeError

    monkeypatch.setattr("sys.stdout", Gone())
    Run(env.settings)._execute(Notify("moved", "x"))
    assert len(env.logged()) == 1


# --- faults of the host


def test_a_run_continues_with_a_full_disk_and_raises_alarms(env: Environment, capsys: pytest.CaptureFixture[str]) -> None:
    run = Run(env.settings)
    with failover_servers.full_disk():
        for _ in range(5):
            run.check()
    memory = run.checker.memory
    assert all(score.serving for score in memory.scores[NAME].values())
    lines = capsys.readouterr().out.splitlines()
    for what in ("state file", "metrics file"):
        assert sum(line.startswith(f"The {what} ") and "cannot be written (File too large)" in line for line in lines) == 1
    assert sorted(path.name for path in env.settings.state_dir.iterdir()) == []


def test_an_invalid_state_file_is_reported_once(env: Environment, capsys: pytest.CaptureFixture[str]) -> None:
    (env.settings.state_dir / FILE).write_text("no JSON")
    Run(env.settings).run(once=True)
    Run(env.settings).run(once=True)
    assert capsys.readouterr().out.count("starts without it") == 1


def test_a_missing_ca_file_gives_a_message(env: Environment) -> None:
    with pytest.raises(SettingsError, match=r"gone\.crt cannot be read .*egi\.secrets\.deploy\.failover"):
        Run(replace(env.settings, ca_file="/gone.crt"))


def test_setting_the_clock_has_no_effect(env: Environment, monkeypatch: pytest.MonkeyPatch) -> None:
    run = Run(env.settings)
    run.check()
    for now in (0.0, 4e9, 1.0):
        monkeypatch.setattr(time, "time", lambda now=now: now)
        run.check()
    memory = run.checker.memory
    assert all(score.serving for score in memory.scores[NAME].values())
    assert memory.alarms.keys() <= {"observer infn", "observer ifca"}


def test_a_dry_run_sends_no_updates_and_writes_no_files(env: Environment) -> None:
    for dns_server in env.dns:
        dns_server.answer = with_addresses()
    Run(env.settings, dry_run=True).run(once=True)
    assert not (env.settings.state_dir / FILE).exists()
    assert not Path(env.settings.textfile).exists()
    assert env.dyndns.requests == []


def test_unwritable_metrics_raise_an_alarm_until_they_can_be_written(
    env: Environment, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(metrics, "INTERVAL", 0.0)
    file = tmp_path / "textfiles" / "failover.prom"
    run = Run(replace(env.settings, textfile=str(file)))
    for _ in range(2):
        run.check()
    alarm = run.checker.memory.alarms["textfile"].text
    assert alarm == Mentions(str(file), "No such file or directory", "Check")

    file.parent.mkdir()
    for _ in range(1 + ALARM_CHECKS):
        run.check()
    assert "textfile" not in run.checker.memory.alarms


def test_open_files_and_state_do_not_grow(env: Environment) -> None:
    run = Run(env.settings)

    def size() -> tuple[int, int]:
        return len(list(Path("/proc/self/fd").iterdir())), len((env.settings.state_dir / FILE).read_text())

    for _ in range(10):
        run.check()
    before = size()
    for _ in range(30):
        run.check()
    # Numbers in the state file can get another digit, and the test servers close connections later.
    failover_servers.eventually(lambda: size()[0] - before[0] <= 3 and size()[1] - before[1] < 100)


def test_the_state_of_a_removed_site_is_dropped(env: Environment) -> None:
    run = Run(env.settings)
    for _ in range(3):
        run.check()
    sites = {site: each for site, each in env.settings.sites.items() if site != "ifca"}
    name = replace(env.settings.names[0], candidates=("infn",))
    left = Run(replace(env.settings, sites=sites, names=(name,))).checker.memory
    assert set(left.scores[NAME]) == {"iisas", "infn"}
