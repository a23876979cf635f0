"""When the CA of a mount is reported. tests/integration/manual/test_replace_ca.py lets a real CA expire."""

import json

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import shapes
from ansible_collections.egi.secrets.plugins.module_utils.programs.users_path.records import Expected
from testkit.paths import ROOT
from testkit.unit.simulated_nodes import FIRST, LAST, status, url_of
from tests.unit.module_utils.health.cases.users_path import issuer, reported


@pytest.mark.parametrize(
    ("days_left", "lifetime", "is_reported"),
    [(61, 3650, False), (60, 3650, True), (31, 90, False), (29, 90, True), (-4000, 90, True)],
)
def test_the_warning_begins_60_days_or_a_third_of_the_lifetime_before_the_end(days_left, lifetime, is_reported):
    findings = status({FIRST: issuer(days_left, lifetime)}).todo
    assert [(each.check.name, each.check.severity) for each in findings] == [("PkiIssuerExpires", "warning")] * is_reported


@pytest.mark.parametrize(
    ("days_left", "lifetime", "role", "expected"),
    [
        (456, 3650, 395, None),
        (455, 3650, 395, "So the role long stops working at "),
        (200, 1825, 395, "So the role long does not work"),
        (200, 200, 395, "So the role long does not work"),
        (51, 90, 30, None),
        (49, 90, 30, "So the role long stops working at "),
    ],
)
def test_the_warning_comes_before_the_first_role_stops_working(days_left, lifetime, role, expected):
    report = issuer(days_left, lifetime)
    report["users_path"]["result"]["issuers"]["validity"]["pki"]["lifetimes"] = {"short": 3600, "long": role * 86_400}

    assert [expected in each.what for each in status({FIRST: report}).todo] == [True] * bool(expected)


def test_a_mount_has_one_finding_for_its_ca_and_its_list():
    report = issuer(1)
    report["users_path"]["result"]["issuers"]["validity"]["pki"]["list_error"] = "HTTP 429"

    (finding,) = status({FIRST: report}).todo

    assert ("pki/ expires at" in finding.what, "pki/cert/crl cannot be read: HTTP 429" in finding.what) == (True, True)


def test_the_result_of_a_node_that_does_not_read_issuers_gives_nothing():
    assert status({FIRST: reported()}).todo == []


def test_the_sample_report_with_an_expired_ca_is_readable():
    report = json.loads((ROOT / "tests/samples/6f21391b/users-path-report.json").read_text())
    (finding,) = status({FIRST: {"users_path": report, "state": {"time": report["result"]["time"]}}}).todo
    assert finding.what.startswith("The CA of the mount pki/ expired at 2027-01-05 15:31 UTC")


def test_the_samples_with_a_long_role_a_lost_ca_and_an_expired_list_are_readable():
    folder = ROOT / "tests/samples/0a259f13/users-path"
    report, stored = (json.loads((folder / name).read_text()) for name in ("report.json", "expected.json"))

    findings = status({FIRST: {"users_path": report, "state": {"time": report["result"]["time"]}}}).todo

    found = {dict(each.labels)["mount"]: each.what for each in findings}
    assert "the role web does not work" in found["pki"]
    assert "has lost its CA" in found["lost"]
    assert found["stale"].startswith("The revocation list of the mount stale/ expired at 2027-01-08 11:25 UTC")
    assert shapes.parse(Expected, json.loads(stored["record"]))["pki"]["lost"]["had_issuer"] is True


def test_a_newer_result_ends_the_warning_of_a_dead_node(nodes):
    nodes.everywhere = issuer(1)
    assert nodes.silent(2) == {url_of("warning", nodes)}
    nodes.dead.add(FIRST)
    nodes.now += 300
    nodes.everywhere = reported(time=nodes.now, node=LAST) | {"state": {"time": nodes.now}}
    assert nodes.silent(2) == {FIRST}
