"""How the status reports DynDNS test updates, and holds that have lasted too long."""

import copy
from dataclasses import replace

import pytest

from ansible_collections.egi.secrets.plugins.plugin_utils.status.report import status_of
from ansible_collections.egi.secrets.plugins.plugin_utils.status.screen import screen
from testkit.unit.node_reports import STOPPED
from testkit.unit.statuses import HEALTHY, REPORTS, REVOKED, hosts


@pytest.mark.parametrize(
    ("key", "alert"), [("dyndns server dyndns.test", "SecretsDynDnsFails"), ("hold ifca", "SecretsHoldTooLong")]
)
def test_dyndns_and_old_hold_alarms_are_reported_once_even_during_maintenance(key: str, alert: str) -> None:
    host_reports, reports = hosts(), copy.deepcopy(REPORTS)
    host_reports[2]["state"] |= STOPPED
    for report in reports:
        report["sites"]["ifca"]["hold"] = {"by": "alice", "until": 0, "why": "new disks"}
        report["alarms"] = [{"key": key, "text": "It is wrong.", "told": True}]
    *others, finding = status_of(host_reports, REVOKED, (), replace(HEALTHY, checkers=reports)).todo
    assert [each.check.name for each in others] == ["ServerStopped"] * (key == "hold ifca"), "an old hold excuses nothing"
    assert (finding.alert, finding.what.partition(": ")[2]) == (alert, "It is wrong.")


def test_the_status_has_the_newest_date_of_an_accepted_update() -> None:
    reports = copy.deepcopy(REPORTS)  # the third report has no date
    name = next(iter(reports[0]["names"]))
    reports[0]["names"][name]["last_accepted"] = 1_700_000_000.0
    reports[1]["names"][name]["last_accepted"] = 1_800_000_000.0
    status = status_of(hosts(), REVOKED, (), replace(HEALTHY, checkers=reports))
    assert status.dyndns_accepted[name] == 1_800_000_000.0
    assert "last accepted an update of it on 2027-01-15." in screen(status)
