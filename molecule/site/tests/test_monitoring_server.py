"""Prometheus and Alertmanager."""

import pytest
from testinfra.host import Host

from testkit.lab.inspection import permissions

GROUPS = ["monitoring"]


def test_the_urls_of_notifications_are_private(host: Host) -> None:
    assert permissions(host, "/etc/prometheus/alertmanager.yml") == "root:prometheus 640"


def test_the_account(host: Host) -> None:
    user = host.user("prometheus")
    assert 0 < user.uid < 1000
    assert user.groups == ["prometheus"]
    assert user.shell == "/usr/sbin/nologin"


@pytest.mark.parametrize(
    "unit", ["prometheus.service", "prometheus-alertmanager.service", "prometheus-blackbox-exporter.service"]
)
def test_the_unit_is_enabled_and_running(host: Host, unit: str) -> None:
    assert host.service(unit).is_enabled
    assert host.service(unit).is_running
