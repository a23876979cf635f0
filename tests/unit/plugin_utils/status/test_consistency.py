"""The status does not contradict itself or the alerts, and each of its problems has an alert."""

import copy
import re
from dataclasses import replace

import pytest
import yaml

from ansible_collections.egi.secrets.plugins.plugin_utils.status.report import status_of
from ansible_collections.egi.secrets.plugins.plugin_utils.status.screen import screen
from testkit.messages import Mentions
from testkit.paths import ROOT
from testkit.unit.node_reports import SEALED, STOPPED
from testkit.unit.statuses import HEALTHY, REPORTS, REVOKED, hosts, status_with_facts

RULES = yaml.safe_load((ROOT / "files/alerts/secrets.yml").read_text())["groups"][0]["rules"]
UNREACHABLE = {"state": None, "missing": "unreachable", "why": "No route to host"}


def with_ifca(host=None, state=None, held_by=""):
    host_reports, reports = hosts(), copy.deepcopy(REPORTS)
    host_reports[2]["state"] |= state or {}
    host_reports[2] |= host or {}
    for report in reports if held_by else ():
        report["sites"]["ifca"]["hold"] = {"by": held_by, "until": 0, "why": "new disks"}
    return status_of(host_reports, REVOKED, (), replace(HEALTHY, checkers=reports, drift=[]))


@pytest.mark.parametrize("down", [{"host": UNREACHABLE}, {"state": STOPPED}, {"state": {"server": SEALED}}])
def test_failed_node_is_unhealthy_before_autopilot_notices(down):
    assert with_ifca(**down).cluster == Mentions("vault-iisas is the active", "2 of 3", "cannot lose")


def test_users_are_served_unless_a_name_is_at_a_node_that_is_down():
    assert "Users are served." in screen(with_ifca(UNREACHABLE))
    host_reports = hosts()
    host_reports[1] |= UNREACHABLE  # its checkers have not noticed yet
    assert status_of(host_reports, REVOKED, (), HEALTHY).served is False


def test_a_node_without_ssh_is_healthy_if_its_api_says_so():
    status = with_ifca(UNREACHABLE | {"api_role": "standby"})
    assert "all healthy" in status.cluster
    assert status.todo[0].what == Mentions("API responds", "standby", "Repair SSH")


@pytest.mark.parametrize("down", [{"host": UNREACHABLE}, {"state": STOPPED}, {"state": {"server": SEALED}}])
def test_a_held_site_may_be_down(down):
    status = with_ifca(**down, held_by="alice")
    assert status.todo == []
    assert "vault-ifca is under maintenance" in status.notes[0]
    assert "cannot lose another member" in status.cluster
    assert "Nothing needs doing" not in screen(status)


def test_a_node_that_a_rolling_restart_has_left_sealed_needs_an_operator():
    holder = yaml.safe_load((ROOT / "roles/rolling_restart/vars/main.yml").read_text())["__rolling_restart_holder"]
    assert "vault-ifca is sealed" in with_ifca(state={"server": SEALED}, held_by=holder).todo[0].what


@pytest.mark.parametrize(
    ("facts", "left_out"),
    [({}, "the configuration"), ({"drift": [], "not_compared": ["A secret."]}, "a part of the configuration")],
)
def test_unchecked_configuration_is_not_reported_as_healthy(facts, left_out):
    text = screen(status_with_facts(**facts))
    assert f"No problem was found. Not checked: {left_out}." in text
    assert "Nothing needs doing" not in text


def test_permission_outside_the_inventory_is_drift():
    status = status_with_facts(drift=[], grants=["entity:1 is not in the inventory."])
    assert status.configuration == "Configuration: differs from the inventory."
    assert [finding.what for finding in status.todo] == ["entity:1 is not in the inventory."]


def test_blocked_users_are_listed_but_are_not_a_problem():
    person = {"subject": "m@egi.eu", "by": "alice", "since": "2026-12-01 10:00 UTC", "why": "stolen laptop"}
    text = screen(status_with_facts(drift=[], blocked=[person]))
    assert "Blocked: m@egi.eu since 2026-12-01 10:00 UTC by alice (stolen laptop)." in text
    assert "Nothing needs doing." in text


def test_each_alert_that_the_status_names_exists():
    code = "".join(file.read_text() for file in (ROOT / "plugins").rglob("*.py"))
    named = set(re.findall(r'"(Secrets(?!Error)[A-Z]\w+)"', code))
    assert len(named) > 15
    assert named - {rule["alert"] for rule in RULES} == set()


def test_a_node_with_an_ssh_timeout_is_healthy_if_the_checkers_can_use_it():
    status = with_ifca(UNREACHABLE | {"why": "Connection timed out during banner exchange"})
    assert ("all healthy" in status.cluster, status.verdict) == (True, "warning")
    assert "unseal" not in status.todo[0].what
