from __future__ import annotations

from ansible_collections.egi.secrets.plugins.module_utils.node import report
from tests.unit.module_utils.programs.endpoint_failover.between_runs import between_runs


def test_between_two_runs_the_status_asks_the_next_one_for_a_check(tmp_path, monkeypatch):
    monkeypatch.setattr(report, "_CHECKER_STATE", tmp_path)
    monkeypatch.setattr(report, "_CHECKER", "echo the report")
    with between_runs(tmp_path) as asked:
        assert report._checker()["stdout"] == "the report\n"
        assert asked.readline() == "True\n"
