"""What the role endpoint_failover refuses in the inventory, and after it has deployed the checkers."""

import json

import pytest

from testkit.local.plugins import run_plugin
from testkit.messages import Mentions

NAMES = [{"name": "a.test"}, {"name": "b.test", "alias_of": "a.test"}]
CNAME = {"a.test": {"cname": "other.test"}}


def validate(check, *hosts, **variables):
    nodes = [{"name": f"n{number}", "inventory_hostname": f"n{number}"} | host for number, host in enumerate(hosts)]
    return run_plugin("validate", what=[check], nodes=nodes, task_vars=variables)


def printed(**report):
    return {"stdout": json.dumps({"age": 1.0} | report)}


@pytest.mark.parametrize(("names", "url", "refused"), [(NAMES, "", True), (NAMES, "https://d.test", False), ([], "", False)])
def test_without_dyndns_no_name_is_moved(names, url, refused):
    result = validate("generic_names.movable", endpoint_failover_names=names, endpoint_failover_dyndns_url=url)

    assert ("cannot move a.test, b.test" in result.values.get("msg", "")) is refused


def test_an_empty_host_secret_counts_as_missing():
    variables = {"endpoint_failover_secrets": {"a.test": ""}, "__endpoint_failover_movable": NAMES[:1]}

    assert "has no secret for a.test. Set" in validate("checker.secrets", **variables).refused()


def test_the_mail_addresses_of_each_host_are_checked():
    result = validate("checker.mail", {}, {"endpoint_failover_mail_to": "o'neil@test"}, endpoint_failover_mail_to="")

    assert result.refused() == Mentions("o'neil@test", "which cron refuses")


def test_a_loopback_address_is_refused():
    result = validate("checker.addresses", {"endpoint_address": "192.0.2.1"}, {"endpoint_address": "127.0.1.1"})

    assert "endpoint_address of n1 is a loopback address" in result.refused()


def test_a_checker_must_have_made_a_check():
    def running(status):
        variables = {"__endpoint_failover_first_status": status, "__endpoint_failover_cron_advice": "See PAM."}
        return validate("checker.running", inventory_hostname="n0", **variables)

    running(printed()).succeeded()
    assert running({"stderr": "No login.\n"}).refused() == Mentions(
        "on n0 made no check within 90 s (No login.)", "See PAM."
    )


@pytest.mark.parametrize(("first", "joined"), [(printed(names=CNAME), {"skipped": True}), (printed(), printed(names=CNAME))])
def test_a_cname_in_the_latest_report_is_refused(first, joined):
    reports = {"__endpoint_failover_first_status": first, "__endpoint_failover_joined_status": joined}

    assert "a.test is a CNAME to other.test" in validate("checker.updates", {}, **reports).refused()


@pytest.mark.parametrize("first", [printed(), {"skipped": True}], ids=["with credentials", "first host without"])
def test_a_failed_test_update_gives_one_warning(first):
    reports = {"__endpoint_failover_first_status": first, "__endpoint_failover_joined_status": {"skipped": True}}
    failed = {"endpoint_failover_dyndns_trial": {"rc": 1, "stderr": "Bad secret.\n"}}

    result = validate("checker.updates", failed, failed, {"endpoint_failover_dyndns_trial": {"rc": 0}}, **reports)

    assert result.succeeded()["warnings"] == ["Bad secret. See docs/failover.md."]
