"""Each reader of rotated audit files reports a truncated or damaged gzip, and reads the rest."""

import gzip
import json
import os
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import audit_files
from ansible_collections.egi.secrets.plugins.module_utils.node import audit_log
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import audit as backup_audit
from ansible_collections.egi.secrets.plugins.module_utils.programs.teams import watch
from ansible_collections.egi.secrets.plugins.module_utils.programs.teams.api import Api, TeamError

DAMAGES: dict[str, Callable[[bytes], bytes]] = {
    "cut": lambda packed: packed[: len(packed) // 2],
    "empty": lambda _: b"",
    "no gzip": lambda packed: b"\0" * len(packed),
    "bad block": lambda packed: packed[:10] + b"\xff" + packed[11:],
    "checksum": lambda packed: packed[:-8] + b"\0" * 8,
    "wrong lines": lambda packed: packed.replace(b'"request"', b'"????????'),
    "wrong field": lambda packed: packed.replace(b'"operation"', b'"operati0n"'),
    "wrong time": lambda packed: packed.replace(b"2026", b"2926"),
}
each_damage = pytest.mark.parametrize("damage", DAMAGES)


def read_of(host: str) -> bytes:
    request = {"id": host, "operation": "read", "path": f"teams/data/infra/root/{host}"}
    entry = {"time": "2026-12-02T10:00:00Z", "type": "response", "request": request}
    return json.dumps(entry, separators=(",", ":")).encode() + b"\n"


def logs(directory: Path, damage: str) -> Path:
    """Write a damaged file, an intact one and the current one. Return the first."""
    first, second = (directory / f"audit.log-20261202-{int(time.time()) - age}.gz" for age in (20, 10))
    stored = gzip.compress(b"".join(read_of(f"early{number}") for number in range(9)), compresslevel=0, mtime=0)
    first.write_bytes(DAMAGES[damage](stored))
    second.write_bytes(gzip.compress(read_of("later")))
    (directory / "audit.log").write_bytes(read_of("now"))
    return first


def watch_report(directory: Path) -> dict[str, Any]:
    """Run the team watch job and return its report. It cannot connect, so the reads that it finds stay in the report."""

    def connect() -> Api:
        raise TeamError

    settings = {"audit_file": directory / "audit.log", "metrics_file": directory / "prom", "open_folders": [], "rights": {}}
    with pytest.raises(TeamError):
        watch.run(connect, settings, directory, now=True)
    return dict(json.loads((directory / watch.REPORT).read_text()))


@each_damage
def test_the_teams_watch_reports_a_damaged_file_and_reads_the_rest(tmp_path: Path, damage: str) -> None:
    damaged = logs(tmp_path, damage)
    report = watch_report(tmp_path)
    assert {"infra/root/later", "infra/root/now"} <= set(report["reads"])
    assert [problem["what"].split()[0] for problem in report["problems"]] == [str(damaged)]
    assert str(damaged) in (tmp_path / "prom").read_text()


def test_the_team_watch_job_reads_a_truncated_file_and_reports_it_for_an_hour(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    logs(tmp_path, "cut")
    assert "infra/root/early3" in watch_report(tmp_path)["reads"]
    start, shown = time.time(), []
    for minutes in (5, 10, 60, 70):
        monkeypatch.setattr(time, "time", lambda later=start + 60 * minutes: later)
        shown.append(len(watch_report(tmp_path)["problems"]))
    assert shown == [1, 1, 1, 0]


def test_the_team_watch_job_does_not_report_a_file_that_logrotate_is_compressing(tmp_path: Path) -> None:
    plain = logs(tmp_path, "cut").with_suffix("")
    plain.write_bytes(read_of("yesterday"))
    os.utime(plain, (100, 100))
    assert watch_report(tmp_path)["problems"] == []


@each_damage
def test_the_audit_search_reports_a_damaged_file_and_reads_the_rest(tmp_path: Path, damage: str) -> None:
    damaged, places = logs(tmp_path, damage), list[str]()
    log = audit_log.lines(audit_files.since(tmp_path / "audit.log", 0), "2026", "2027", places)
    found, _ = audit_log.requests(log, audit_log.Search(), 99)
    assert {"later", "now", *(["early3"] if damage == "cut" else [])} <= {each.path.split("/")[-1] for each in found}
    assert places[0] == f"a part of {damaged}"


@each_damage
def test_the_backup_digests_report_a_damaged_file_as_altered(
    tmp_path: Path, damage: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(backup_audit, "_SETTLE_TIME", -1)
    damaged = logs(tmp_path, damage)
    sent = backup_audit.digests(tmp_path, tmp_path)
    backup_audit.remember(tmp_path, "infn", sent, 60, backup_audit.Now(0, 0))
    assert (len(sent), backup_audit.problems(tmp_path, {"infn": 60})["infn"]["altered"]) == (2, [damaged.stem])
