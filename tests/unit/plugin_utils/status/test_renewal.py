"""Warnings about certificates are based on a fraction of their lifetime, and a renewal that does not work is a problem."""

import json
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.health.checks.certificates import certificate_findings
from ansible_collections.egi.secrets.plugins.module_utils.health.model import Finding
from ansible_collections.egi.secrets.plugins.module_utils.node import renewal_record
from testkit.unit.node_reports import NOW, tls
from testkit.unit.statuses import changed

DAY, HOUR = 86_400, 3600


def problems(left: float, lifetime: float) -> list[Finding]:
    file = {"sha256": "a", "not_after": "then", "not_after_seconds": left * DAY, "lifetime_seconds": lifetime * DAY}
    tls = {"file": file, "listeners": [], "trust": [], "authorities": []}
    return certificate_findings("n1", {"running": False, "time": 0, "tls": tls})


@pytest.mark.parametrize(
    ("left", "lifetime", "warns"),
    [(14, 45, False), (11, 45, True), (2, 6, False), (1, 6, True), (31, 365, False), (29, 365, True)],
)
def test_the_expiry_warning_needs_under_30_days_and_under_a_quarter_of_the_lifetime_left(
    left: int, lifetime: int, warns: bool
) -> None:
    assert [problem.alert for problem in problems(left, lifetime)] == ["SecretsCertificateExpires"] * warns


@pytest.mark.parametrize(
    ("source", "error", "hours_later", "expected"),
    [
        ("acme", "", 2, ""),
        ("acme", "The CA is down.", 0, "vault-infn cannot renew its certificate. The CA is down."),
        ("node", "", 3, "No run has ended for 3.0 h"),
        ("acme", None, 3, "No run has ended for 3.0 h"),
        ("files", None, 3, ""),  # it only answers challenges of the others
    ],
)
def test_a_renewal_that_fails_or_does_not_run_is_reported(
    tmp_path: Path, source: str, error: str | None, hours_later: int, expected: str
) -> None:
    (tmp_path / renewal_record.SETTINGS).write_text(json.dumps({"source": source, "interval": HOUR}))
    if error is not None:
        renewal_record.write(tmp_path, error)
    renewal = renewal_record.read(tmp_path)
    assert renewal

    found = changed(tls=tls(100) | {"renewal": renewal | {"time": NOW - hours_later * HOUR}}).todo
    assert [(finding.alert, expected in finding.what) for finding in found] == [
        ("SecretsCertificateNotRenewed", True)
    ] * bool(expected)
