"""How the status judges the reports of secrets-users-path."""

from dataclasses import replace

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.health import catalogue
from ansible_collections.egi.secrets.plugins.module_utils.health.facts import Difference
from ansible_collections.egi.secrets.plugins.plugin_utils.status.screen import screen
from testkit.unit.simulated_nodes import FIRST, LAST, NODES, NOW, facts, status
from tests.unit.module_utils.health.cases.users_path import CASES, changed, reported


@pytest.mark.parametrize("name", CASES)
def test_a_problem_reported_by_all_nodes_is_listed_once(name):
    assert [finding.check.name for finding in status(dict.fromkeys(NODES, CASES[name])).todo] == [name]


@pytest.mark.parametrize(
    ("report", "left_out"),
    [
        (reported(failed=1), "the logins"),
        (reported(not_checked=["client secret"]), "the client secret"),
        (reported(access={"changes": {}, "error": "HTTP 403"}), "the users' policies and rate limits"),
        ({"users_path": {}}, "the users' logins and mounts"),
    ],
)
def test_unknown_result_is_neither_a_problem_nor_healthy(report, left_out):
    found = status({FIRST: report})
    assert (found.todo, left_out in found.not_checked) == ([], True)


def test_a_recovery_on_the_active_node_overrides_older_reports_of_standbys():
    assert status({FIRST: reported(), LAST: reported(failed=2, time=NOW - 30)}).todo == []


def test_a_login_alarm_persists_when_the_checking_job_stops():
    findings = status({FIRST: reported(failed=2, time=NOW - 3600)}).todo
    assert [finding.check.name for finding in findings] == ["LoginMethodFails", "UsersPathNotChecked"]


@pytest.mark.parametrize(
    ("report", "drift", "advice"),
    [
        (reported(lost_mounts={"secrets": ""}), Difference("create", "mount:secrets"), "restore_cluster"),
        (reported(), Difference("create", "mount:secrets"), "restore_cluster"),  # the job has not run since
        (CASES["UsersPolicyMissing"], Difference("create", "policy:personal"), "deploy.config"),
        (CASES["UsersAccessBlocked"], Difference("update", "policy:personal"), "deploy.config"),
    ],
)
def test_a_deletion_is_not_also_listed_as_drift(report, drift, advice):
    (found,) = catalogue.evaluate(replace(facts(FIRST, **report), drift=[drift])).findings
    assert (found.check.severity, advice in found.what) == ("critical", True)


def test_login_failure_is_not_reported_twice():
    (found,) = catalogue.evaluate(replace(facts(FIRST, **reported(failed=2)), drift_error="No keys")).findings
    assert found.check.name == "LoginMethodFails"


@pytest.mark.parametrize(
    ("seconds", "blocks", "verdict"), [(299, False, "ok"), (300, False, "warning"), (0, True, "critical")]
)
def test_drift_warns_after_five_minutes_but_is_critical_at_once_if_it_blocks_users(seconds, blocks, verdict):
    found = status({FIRST: changed("quota:requests-secrets", seconds, blocks=blocks)})
    assert (found.verdict, "Users are served" in screen(found)) == (verdict, verdict == "ok")
    assert "rate limit requests-secrets" in screen(found)


def test_a_changed_mount_is_reported_as_drift_and_not_as_lost():
    drift = [Difference("update", "mount:secrets")]
    (found,) = catalogue.evaluate(replace(facts(FIRST, **reported()), drift=drift)).findings
    assert (found.check.name, "update mount:secrets" in found.what) == ("ChangedByHand", True)
