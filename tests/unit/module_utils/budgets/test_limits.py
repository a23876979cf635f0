"""Which audit files are deleted first, and how the status reports a failed job."""

import time
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.budgets.audit_log import Rotated, to_delete
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import audit
from testkit.unit.node_reports import limit_findings


@pytest.mark.parametrize(
    ("over_limit", "over_disk", "deleted"), [(0, 0, ""), (1, 1, "c"), (0, 999, "cd"), (21, 21, "cda"), (999, 999, "cdab")]
)
def test_audit_files_from_a_flood_are_deleted_first(over_limit, over_disk, deleted):
    files = [Rotated(second, name != "a", 10, Path(name)) for second, name in enumerate("abcd")]
    assert "".join(each.path.name for each in to_delete(files, over_limit, over_disk)) == deleted


def test_a_long_flood_does_not_make_backups_fail(tmp_path):
    for start in range(0, 15_000, 3000):
        sent = {f"audit.log-early-20260101-{int(time.time()) - 20_000 + start + each}": "digest" for each in range(3000)}
        audit.remember(tmp_path, "a", sent, 60, audit.Now(time.time(), 0))
    assert len(audit.problems(tmp_path, {"a": 60})["a"]["missing"]) == 1000


def test_a_failed_job_is_reported_but_a_node_without_the_job_is_not():
    jobs = {"budgets": {"checked": 1e9 - 1000, "problem": "a refused sys/mounts"}, "audit-limit": {"checked": 1e9}}
    (finding,) = limit_findings({"a": {"now": 1e9, "limits": jobs}, "b": {"now": 1e9}, "c": None}, has_leader=True)
    assert (finding.alert, "a refused sys/mounts" in finding.what) == ("SecretsLimitsFail", True)
