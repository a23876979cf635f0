"""The jobs for the storage quotas and for the size limit of the audit log."""

import pytest
from testinfra.host import Host

from testkit.lab.inspection import exposure, permissions

GROUPS = ["vault"]


def test_the_usage_of_each_user_is_private(host: Host) -> None:
    assert permissions(host, "/var/lib/secrets-limits/budgets") == "secrets-backup:root 700"


@pytest.mark.parametrize("unit", ["secrets-budgets.timer", "secrets-audit-limit.timer"])
def test_the_unit_is_enabled_and_running(host: Host, unit: str) -> None:
    assert host.service(unit).is_enabled
    assert host.service(unit).is_running


def test_the_sandboxes(host: Host) -> None:
    assert exposure(host, "secrets-budgets.service") < 5.0
    assert exposure(host, "secrets-audit-limit.service") < 5.0
