"""The failover checker, and the unit through which it stops the server (fencing)."""

import pytest
from testinfra.host import Host

from testkit.lab.inspection import exposure, permissions

GROUPS = ["vault"]
FILES = {
    "/etc/cron.d/endpoint-failover": "root:root 644",
    "/etc/endpoint-failover": "root:endpoint-failover 750",
    "/etc/endpoint-failover/role-id": "endpoint-failover:root 400",
    "/etc/endpoint-failover/secret-id": "endpoint-failover:root 400",
    "/etc/endpoint-failover/secret-id.accessor": "endpoint-failover:root 400",
    "/etc/endpoint-failover/dyndns/secrets.egi.lab.test": "endpoint-failover:endpoint-failover 600",
    "/etc/endpoint-failover/dyndns/vault.services.lab.test": "endpoint-failover:endpoint-failover 600",
    "/run/endpoint-failover": "endpoint-failover:endpoint-failover 750",
    "/var/lib/endpoint-failover": "endpoint-failover:endpoint-failover 700",
    "/var/lib/endpoint-failover/token.json": "endpoint-failover:endpoint-failover 600",
}


def test_owners_and_modes(host: Host) -> None:
    assert {path: permissions(host, path) for path in FILES} == FILES


def test_the_account(host: Host) -> None:
    user = host.user("endpoint-failover")
    assert 0 < user.uid < 1000
    assert user.groups == ["endpoint-failover"]
    assert user.shell == "/usr/sbin/nologin"


def test_cron_starts_the_checker_every_minute_and_at_boot(host: Host) -> None:
    cron = host.file("/etc/cron.d/endpoint-failover")
    assert cron.contains(r"^\* \* \* \* \* endpoint-failover /usr/local/bin/endpoint-failover check$")
    assert cron.contains("^@reboot endpoint-failover /usr/local/bin/endpoint-failover check$")


@pytest.mark.parametrize("unit", ["cron.service", "endpoint-failover-fence.path"])
def test_the_unit_is_enabled_and_running(host: Host, unit: str) -> None:
    assert host.service(unit).is_enabled
    assert host.service(unit).is_running


def test_the_sandbox(host: Host) -> None:
    assert exposure(host, "endpoint-failover-fence.service") < 5.0


def test_the_sandbox_of_fencing_needs_no_writable_disk(host: Host) -> None:
    unit = host.service("endpoint-failover-fence.service").systemd_properties
    assert (unit["PrivateTmp"], unit["PrivateDevices"]) == ("no", "no")
