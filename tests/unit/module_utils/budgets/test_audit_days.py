"""Retention of audit files on a node, and of their digests on other hosts, also with wrong clocks."""

import gzip
import time
from unittest import mock

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.budgets import audit_ages, audit_log, settings
from ansible_collections.egi.secrets.plugins.module_utils.common import json_files
from ansible_collections.egi.secrets.plugins.module_utils.common.clocks import DAY, HOUR
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import audit
from testkit.failing_reads import losses
from testkit.paths import ROOT
from testkit.unit.backup_receiver import BEGIN, GB, MB, YEAR


class Node:
    """The job on a node whose server is stopped, and which keeps its files for two days."""

    def __init__(self, home, monkeypatch):
        self.logs, self.clock, self.uptime = home / "logs", BEGIN, 100
        for directory in (self.logs, home / audit_log.JOB):
            directory.mkdir()
        known = {"audit": 10 * MB, "audit_days": 2, "audit_file": self.logs / "audit.log", "reserve": 1}
        unused = {"node": "a", "interval": 15, "person": 1, "vo": 1, "exceptions": {}, "hourly": 1, "largest": 1}
        self.limits = settings.Limits(**known, **unused, data_dir=home, socket=home / "none", state=home, metrics=home)
        monkeypatch.setattr(time, "time", lambda: self.clock)
        monkeypatch.setattr(time, "monotonic", lambda: self.uptime)
        monkeypatch.setattr(settings, "free", lambda _: 100 * GB)
        monkeypatch.setattr("os.fsync", lambda _: None)

    def rotate(self, kind="", age=0, size=1):
        file = self.logs / f"audit.log-{kind}20270115-{self.clock - age}.gz"
        file.write_bytes(bytes(size))
        return file

    def run(self, hours=0):
        audit_log.AuditLog(self.limits).run()
        for _ in range(hours):
            self.clock, self.uptime = self.clock + HOUR, self.uptime + HOUR
            audit_log.AuditLog(self.limits).run()


@pytest.fixture
def node(tmp_path, monkeypatch):
    return Node(tmp_path, monkeypatch)


def test_retention_starts_at_the_upgrade_and_files_expire_without_a_rotation(node):
    old = [node.rotate(kind, YEAR) for kind in ("", "early-")]
    node.run(24)
    new = node.rotate()
    node.run(24)
    assert all(each.exists() for each in old)
    node.run(1)
    assert list(node.logs.iterdir()) == [new]
    node.run(24)
    assert not new.exists()


@pytest.mark.parametrize("uptime", [0, YEAR])
def test_a_clock_that_jumps_ahead_deletes_nothing(node, uptime):
    node.run()
    files = [node.rotate(kind, age) for kind in ("", "early-") for age in range(15)]
    node.run()
    node.clock, node.uptime = node.clock + YEAR, node.uptime + uptime
    node.run()
    assert sorted(node.logs.iterdir()) == sorted(files)


def test_a_file_dated_in_the_future_is_deleted_after_the_retention_period(node):
    node.run()
    file = node.rotate(age=-YEAR)
    node.run(49)
    assert not file.exists()


def test_the_size_limit_applies_after_a_first_run_with_the_clock_ahead(node):
    before = node.rotate(size=20 * MB)
    node.clock += YEAR
    node.run()
    node.clock -= YEAR
    node.run(1)
    first = node.rotate(size=6 * MB)
    node.run(1)
    second = node.rotate(size=6 * MB)
    node.run()
    assert [each.exists() for each in (before, first, second)] == [True, False, True]
    assert json_files.read(node.limits.report_file(audit_log.JOB))["deleted"] == node.clock


def test_no_failing_read_destroys_an_audit_file(node, tmp_path):
    node.run()
    (node.logs / f"audit.log-20270115-{BEGIN + 1}").write_text("expired")
    node.run(48)
    for name in (f"audit.log-20270117-{node.clock}", f"audit.log-early-20270117-{node.clock}", "audit.log"):
        (node.logs / name).write_text(name)
    node.clock, node.uptime = node.clock + HOUR, node.uptime + HOUR

    def kept():
        return {(gzip.decompress if file.suffix == ".gz" else bytes)(file.read_bytes()) for file in node.logs.iterdir()}

    assert losses(node.run, kept, directory=tmp_path, may_raise=OSError) == {}
    node.run()
    assert len(kept()) == 3


def test_a_log_directory_that_cannot_be_listed_fails_the_job_and_keeps_the_ages(node, monkeypatch):
    file = node.rotate()
    node.run(48)
    with monkeypatch.context() as denied:
        for name in ("os.listdir", "os.scandir"):
            denied.setattr(name, mock.Mock(side_effect=PermissionError))
        with pytest.raises(PermissionError):
            node.run()
    node.run(1)
    assert not file.exists()


def test_stored_ages_are_read():
    assert audit_ages.read(ROOT / "tests/samples/0b120e1a/ages.json").expired(0) == ["audit.log-20270114-1799884800"]


def missing(storage):
    return audit.problems(storage, {"a": 60})["a"]["missing"]


def test_a_backup_host_keeps_audit_digests_when_its_clock_jumps_ahead(tmp_path):
    name = f"audit.log-20270115-{BEGIN}"
    audit.remember(tmp_path, "a", {name: "first"}, 60, audit.Now(BEGIN, 0))
    audit.remember(tmp_path, "a", {}, 60, audit.Now(BEGIN + YEAR, HOUR))
    audit.remember(tmp_path, "a", {}, 60, audit.Now(BEGIN + DAY, DAY))
    assert missing(tmp_path) == [name]
    audit.remember(tmp_path, "a", {name: "another"}, 60, audit.Now(BEGIN + DAY, DAY))
    assert audit.problems(tmp_path, {"a": 60})["a"]["altered"] == [name]


@pytest.mark.parametrize(("named", "elapsed"), [(BEGIN + YEAR, 59.5 * DAY), (BEGIN, DAY)], ids=["future", "was off"])
def test_an_expired_file_is_not_reported_as_missing(tmp_path, named, elapsed):
    audit.remember(tmp_path, "a", {f"audit.log-20270115-{named}": "first"}, 60, audit.Now(BEGIN, 0))
    audit.remember(tmp_path, "a", {}, 60, audit.Now(BEGIN + 60 * DAY, elapsed))
    assert missing(tmp_path) == []
