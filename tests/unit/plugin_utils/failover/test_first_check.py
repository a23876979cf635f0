"""The verdict on a checker that has just been deployed."""

import json

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.failover.first_check import judge_first_check


def printed(**report):
    return {"stdout": json.dumps({"age": 1.0, "alarms": [], "names": {}} | report)}


@pytest.mark.parametrize(("age", "made"), [(0.0, True), (19.0, True), (21.0, False), (None, False)])
def test_only_a_recent_check_counts(age, made):
    assert judge_first_check(printed(age=age))["made"] is made


@pytest.mark.parametrize(
    "result",
    [{"skipped": True}, {"unreachable": True}, {"rc": 1, "stdout": "sudo: a password is required"}, {"stdout": ""}],
    ids=["skipped", "down", "without sudo", "cannot start"],
)
def test_a_host_without_a_report_has_made_no_check(result):
    assert judge_first_check(result, ["infn"]) == {"made": False, "unheard": [], "cnames": {}}


def test_only_the_sites_of_the_run_are_expected_to_report():
    alarms = [{"key": "observer infn"}, {"key": "observer down"}, {"key": "site ifca"}]

    assert judge_first_check(printed(alarms=alarms), ["infn", "ifca"])["unheard"] == ["infn"]


def test_a_name_that_is_a_cname_is_listed_with_its_target():
    names = {"a.test": {"cname": ""}, "b.test": {"cname": "a.test"}, "c.test": {}}

    assert judge_first_check(printed(names=names))["cnames"] == {"b.test": "a.test"}
