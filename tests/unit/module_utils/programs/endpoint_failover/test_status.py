import json
import time
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import shapes
from ansible_collections.egi.secrets.plugins.module_utils.health.reports.checker import CheckerReport
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import metrics, status
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.lock import Lock
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.memory import AlarmState, Memory
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.model import (
    DnsAnswer,
    Hold,
    Lease,
    Phase,
    Place,
    Score,
    View,
    WatchedKey,
)
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import Settings
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.state import FILE, StateFile
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.status import (
    CRITICAL,
    OK,
    UNKNOWN,
    WARNING,
)
from testkit.unit.failover.between_runs import between_runs
from testkit.unit.failover.sites import NAME, SECOND, SITES, name_of, settings_of

EPOCH = 1795457000.0


@pytest.fixture
def settings(tmp_path: Path) -> Settings:
    return settings_of(tmp_path, name_of(tmp_path), name_of(tmp_path, SECOND, port=443))


@pytest.fixture
def stopped_clock(monkeypatch: pytest.MonkeyPatch) -> None:
    """For tests of ages in whole seconds, because saving the state can take a second on a busy machine."""
    now = float(int(time.monotonic()))
    monkeypatch.setattr(time, "monotonic", lambda: now)


def healthy_memory(**changes: Any) -> Memory:
    """Return the memory of a checker without alarms. Both names are at infn."""
    now = time.monotonic()
    memory = Memory(
        scores={name: {site: Score(oks=9, serving=True, since=now - 7200) for site in SITES} for name in (NAME, SECOND)},
        places={name: Place("infn", ("infn",)) for name in (NAME, SECOND)},
        views={site: WatchedKey(View(), 7, now - 1, now - 1, now - 1) for site in ("infn", "ifca")},
        leases={NAME: WatchedKey(Lease("ifca", Phase.DONE, "ifca", "infn", "ifca is down", at=EPOCH), 3, now, now, now)},
        last={NAME: "", SECOND: ""},
        checked_at=now - 1,
        cluster_offset=EPOCH - now,
    )
    return replace(memory, **changes)


def answers(first: str = "127.0.0.12", second: str = "") -> dict[str, tuple[DnsAnswer, ...]]:
    other = DnsAnswer("ns2", (second,), ttl=60) if second else DnsAnswer("ns2", error="no answer in time")
    return {name: (DnsAnswer("ns1", (first,), ttl=60), other) for name in (NAME, SECOND)}


def report(settings: Settings, memory: Memory, said: dict[str, tuple[DnsAnswer, ...]] | None = None) -> dict[str, Any]:
    StateFile(settings.state_dir).save(memory, answers() if said is None else said)
    return status.report(settings)


def nagios(settings: Settings, memory: Memory) -> tuple[int, str]:
    return status.nagios(report(settings, memory))


def scored(memory: Memory, name: str, site: str, score: Score) -> Memory:
    return replace(memory, scores={**memory.scores, name: {**memory.scores[name], site: score}})


DOWN = Score(fails=3, serving=False, why="connection refused")


# --- for scripts


@pytest.mark.usefixtures("stopped_clock")
def test_the_report_is_complete_json(settings: Settings) -> None:
    memory = healthy_memory(holds={"ifca": Hold(EPOCH + 3600, "alice", "a new disk"), "iisas": Hold(EPOCH - 1, "bob")})
    found = json.loads(json.dumps(report(settings, memory), allow_nan=False))

    assert (found["observer"], found["running"], found["identity"]) == ("iisas", False, True)
    assert 0.9 < found["age"] < 10
    assert found["cluster_time"] == pytest.approx(EPOCH, abs=10)
    assert found["sites"]["infn"]["names"][NAME] == {"serving": True, "why": "", "for": pytest.approx(7200, abs=10)}
    assert found["sites"]["ifca"]["hold"] == {"until": EPOCH + 3600, "by": "alice", "why": "a new disk"}
    assert found["sites"]["iisas"]["hold"] is None  # it has expired
    assert (found["names"][NAME]["at"], found["names"][NAME]["ttl"]) == ("infn", 60)
    assert found["names"][NAME]["servers"]["ns2"] == {"at": "", "error": "no answer in time", "ttl": 0}
    assert found["names"][NAME]["last_change"]["target"] == "infn"
    assert found["observers"]["infn"] == {"fresh": True, "read": 1}


def test_alarms_that_have_lasted_are_marked(settings: Settings) -> None:
    now = time.monotonic()
    alarms = {"old": AlarmState("Disk is full.", now - 60, seen=3, told_at=now), "new": AlarmState("ns2 is mute.", now)}
    assert report(settings, healthy_memory(alarms=alarms))["alarms"] == [
        {"key": "old", "text": "Disk is full.", "for": pytest.approx(60, abs=10), "told": True},
        {"key": "new", "text": "ns2 is mute.", "for": pytest.approx(0, abs=10), "told": False},
    ]


def test_the_report_is_json_before_the_first_check(settings: Settings) -> None:
    found = json.loads(json.dumps(status.report(settings), allow_nan=False))
    shapes.parse(CheckerReport, found)  # as the health checks read it
    assert (found["age"], found["names"][NAME]["at"], found["sites"]["infn"]["names"][NAME]["serving"]) == (None, None, None)


def test_the_report_shows_whether_the_checker_runs(settings: Settings) -> None:
    with Lock(settings.state_dir) as lock:
        lock.take()
        assert status.report(settings)["running"] is True
    with between_runs(settings.state_dir):
        assert status.report(settings)["running"] is True


def test_a_new_name_is_shown_before_its_first_check(settings: Settings, tmp_path: Path) -> None:
    report(settings, healthy_memory())
    other = name_of(tmp_path, "other.test")
    found = status.report(replace(settings, names=(*settings.names, other)))
    assert found["names"]["other.test"]["at"] is None
    assert "other.test:8200" in status.table(found)


# --- for operators


@pytest.mark.usefixtures("stopped_clock")
def test_the_table_shows_sites_names_and_alarms(settings: Settings) -> None:
    memory = healthy_memory(
        holds={"ifca": Hold(EPOCH + 3600, "alice", "a new disk")}, alarms={"x": AlarmState("Disk is full.", 0.0)}
    )
    lines = status.table(report(settings, scored(memory, NAME, "ifca", DOWN))).splitlines()

    assert lines[0].startswith("The checker at iisas checked 1 s ago. It is not running.")
    (row,) = (line for line in lines if line.startswith("ifca") and NAME in line)
    assert "NO" in row and "connection refused" in row
    assert "until 2026-11-23 19:03:20 UTC by alice (a new disk)" in row
    (row,) = (line for line in lines if line.startswith(f"{NAME}:8200"))
    assert "ns1: infn; ns2: no answer in time" in row and "infn, ifca" in row
    assert "2026-11-23 18:03:20 UTC to infn by ifca: ifca is down" in row
    assert lines[-2].startswith("To do") and "Disk is full." in lines[-1]


def test_the_table_says_that_no_action_is_needed_if_there_are_no_alarms(settings: Settings) -> None:
    assert status.table(report(settings, healthy_memory())).endswith("\nNothing needs doing.\n")


def test_the_table_says_if_the_checker_has_never_run(settings: Settings) -> None:
    text = status.table(status.report(settings))
    assert "has made no check yet. It is not running." in text
    assert "unknown" in text


def test_an_unreadable_state_file_is_reported(settings: Settings) -> None:
    (settings.state_dir / FILE).write_text("no JSON")
    found = status.report(settings)
    assert "cannot be read" in status.table(found)
    assert "cannot be read" in status.nagios(found)[1]


@pytest.mark.parametrize("at", [float("inf"), -1.0, 1.8e12 * 1000, 0.0])
def test_invalid_timestamps_do_not_crash_the_table(settings: Settings, at: float) -> None:
    lease = Lease("ifca", Phase.FAILED, "ifca", "infn", "x", at=at)
    memory = healthy_memory(leases={NAME: WatchedKey(lease, 3, 0.0, 0.0, 0.0)}, holds={"ifca": Hold(max(at, EPOCH * 2))})
    assert "failed to infn" in status.table(report(settings, memory))


# --- for Nagios


def test_nagios_status_is_ok_without_problems(settings: Settings) -> None:
    code, line = nagios(settings, healthy_memory())
    assert (code, line) == (OK, f"OK: {NAME} at infn, {SECOND} at infn | names_serving=2;;;0;2 alarms=0")


def test_a_name_at_a_site_that_does_not_serve_is_critical(settings: Settings) -> None:
    code, line = nagios(settings, scored(healthy_memory(), SECOND, "infn", DOWN))
    assert (code, line.split(" | ")) == (CRITICAL, [f"CRITICAL: {SECOND} is at infn", "names_serving=1;;;0;2 alarms=0"])


@pytest.mark.parametrize("place", [Place(None, ()), Place("no record", ("no record",)), Place("10.9.9.9", ("10.9.9.9",))])
def test_a_name_that_points_to_no_known_site_is_critical(settings: Settings, place: Place) -> None:
    assert nagios(settings, healthy_memory(places={NAME: place, SECOND: Place("infn", ("infn",))}))[0] == CRITICAL


def test_a_name_at_two_sites_is_critical(settings: Settings) -> None:
    memory = healthy_memory(places={NAME: Place("infn", ("infn", "ifca")), SECOND: Place("infn", ("infn",))})
    code, line = status.nagios(report(settings, memory, answers(second="127.0.0.13")))
    assert (code, line.split(" | ")[0]) == (CRITICAL, f"CRITICAL: {NAME} is at ifca and infn")


@pytest.mark.parametrize(
    "memory",
    [
        scored(healthy_memory(), NAME, "ifca", DOWN),
        healthy_memory(holds={"ifca": Hold(0.0, "alice")}),
        healthy_memory(identity=True),
        healthy_memory(alarms={"x": AlarmState("The checker at ifca is silent.", 0.0)}),
    ],
)
def test_other_problems_are_a_warning(settings: Settings, memory: Memory) -> None:
    now = time.monotonic()
    code, line = nagios(settings, replace(memory, checked_at=now))
    assert (code, line.startswith("WARNING: ")) == (WARNING, True)


def test_nagios_status_is_unknown_for_a_stopped_checker(settings: Settings) -> None:
    assert nagios(settings, healthy_memory(checked_at=time.monotonic() - 91))[0] == UNKNOWN
    assert nagios(settings, healthy_memory(checked_at=time.monotonic() - 60))[0] == OK


@pytest.mark.parametrize(("ago", "since"), [(None, "no check yet"), (7300.0, "no check for 2 h")])
def test_each_format_has_a_message_about_a_stopped_checker(settings: Settings, ago: float | None, since: str) -> None:
    found = report(settings, Memory() if ago is None else healthy_memory(checked_at=time.monotonic() - ago))
    (text,) = (alarm["text"] for alarm in found["alarms"])
    assert f"The checker at iisas has made {since}" in text
    assert "journalctl -t endpoint-failover" in text
    assert text in status.table(found)
    assert "Nothing needs doing" not in status.table(found)
    assert status.nagios(found)[1].startswith(f"UNKNOWN: {text[:-1]} | ")


def test_nagios_output_is_one_line_with_one_pipe_character(settings: Settings) -> None:
    _, line = nagios(settings, healthy_memory(alarms={"x": AlarmState("a|b\nc\x1b[2J", 0.0)}))
    assert line.count("|") == 1
    assert line.isprintable()


# --- for Prometheus


def test_metrics_are_complete_and_readable(settings: Settings, tmp_path: Path) -> None:
    file = tmp_path / "textfiles" / "failover.prom"
    file.parent.mkdir()
    memory = scored(healthy_memory(holds={"ifca": Hold()}, alarms={"x": AlarmState("x", 0.0)}), NAME, "ifca", DOWN)
    metrics.write(file, settings, memory, answers())

    values = dict(line.rsplit(" ", 1) for line in file.read_text().splitlines() if not line.startswith("#"))
    prefix = "endpoint_failover_"
    assert values[f'{prefix}site_serving{{name="{NAME}",site="ifca"}}'] == "0"
    assert values[f'{prefix}site_serving{{name="{NAME}",site="infn"}}'] == "1"
    assert values[f'{prefix}name_at{{name="{SECOND}",site="infn"}}'] == "1"
    assert values[f'{prefix}dns_server_answers{{name="{NAME}",server="ns2"}}'] == "0"
    assert (values[f'{prefix}site_held{{site="ifca"}}'], values[f"{prefix}alarms"]) == ("1", "1")
    assert abs(float(values[f"{prefix}last_check_timestamp_seconds"]) - time.time()) < 60
    assert (file.stat().st_mode & 0o777, [path.name for path in file.parent.iterdir()]) == (0o644, [file.name])


def test_each_metric_has_one_help_line(settings: Settings) -> None:
    lines = list(metrics.lines(settings, Memory(), {}))
    explained = [line.split()[2] for line in lines if line.startswith("# HELP")]
    used = list(dict.fromkeys(line.split("{")[0].split()[0] for line in lines if not line.startswith("#")))
    assert explained == used
