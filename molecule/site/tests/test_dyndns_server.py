"""The DynDNS server, with nginx and PostgreSQL."""

import re

import pytest
from testinfra.host import Host

from testkit.lab.inspection import exposure, permissions

GROUPS = ["dyndns"]
FILES = {
    "/etc/dyndns": "root:dyndns 750",
    "/etc/dyndns/secret-key": "root:dyndns 640",
    "/etc/dyndns/server.key": "root:root 600",
    "/var/backups/dyndns": "dyndns:root 700",
}


def test_owners_and_modes(host: Host) -> None:
    assert {path: permissions(host, path) for path in FILES} == FILES


def test_the_account(host: Host) -> None:
    user = host.user("dyndns")
    assert 0 < user.uid < 1000
    assert user.groups == ["dyndns"]
    assert user.shell == "/usr/sbin/nologin"


@pytest.mark.parametrize("unit", ["dyndns.service", "dyndns-dump.timer", "nginx.service", "postgresql.service"])
def test_the_unit_is_enabled_and_running(host: Host, unit: str) -> None:
    assert host.service(unit).is_enabled
    assert host.service(unit).is_running


def test_the_sandbox(host: Host) -> None:
    assert exposure(host, "dyndns.service") < 2.0


def test_the_resolver_timeout_is_shorter_than_the_checkers_timeout(host: Host) -> None:
    environment = host.service("dyndns.service").systemd_properties["Environment"]
    (seconds,) = re.findall(r"DNS_RESOLVER_TIMEOUT=(\S+)", environment)
    assert float(seconds) < 5  # the checkers' timeout is 6 seconds
