"""The metrics and the health checks of a node."""

import pytest
from testinfra.host import Host

from testkit.lab.inspection import exposure
from testkit.waiting import wait_for

GROUPS = ["vault"]


def test_the_account(host: Host) -> None:
    user = host.user("mtail")
    assert 0 < user.uid < 1000
    assert user.groups == ["mtail", "adm"]
    assert user.shell == "/usr/sbin/nologin"


@pytest.mark.parametrize(
    "unit",
    [
        "mtail.service",
        "prometheus-node-exporter.service",
        "secrets-metrics.service",
        "secrets-node-check.service",
        "secrets-users-path.timer",
    ],
)
def test_the_unit_is_enabled_and_running(host: Host, unit: str) -> None:
    assert host.service(unit).is_enabled
    assert host.service(unit).is_running


def test_the_sandboxes(host: Host) -> None:
    assert exposure(host, "mtail.service") < 3.0
    assert exposure(host, "secrets-metrics.service") < 5.0
    assert exposure(host, "secrets-node-check.service") < 5.0
    assert exposure(host, "secrets-users-path.service") < 5.0


def test_mtail_can_read_the_audit_log_from_its_sandbox(host: Host) -> None:
    log = "/var/log/openbao/audit.log"  # a node that has never been active has none
    pid = host.service("mtail.service").systemd_properties["MainPID"]

    def is_open() -> bool:
        return bool(host.run("find %s -lname %s", f"/proc/{pid}/fd", log).stdout)

    wait_for(lambda: is_open() or not host.file(log).exists, 60, "mtail to open the audit log")
