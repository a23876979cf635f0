"""BIND, on the primary and the secondary."""

from testinfra.host import Host

from testkit.lab.inspection import exposure, permissions

GROUPS = ["dns"]
FILES = {
    "/etc/bind/named.conf": "root:bind 640",
    "/etc/bind/rndc.key": "bind:bind 640",
    "/run/named/session.key": "bind:bind 600",
}


def test_owners_and_modes(host: Host) -> None:
    assert {path: permissions(host, path) for path in FILES} == FILES


def test_only_root_on_the_primary_has_the_key_of_the_playbooks(host: Host, hostname: str) -> None:
    if hostname == "ns-iisas":
        assert permissions(host, "/etc/bind/operator.key") == "root:bind 600"
    else:
        assert not host.file("/etc/bind/operator.key").exists


def test_the_account(host: Host) -> None:
    user = host.user("bind")
    assert 0 < user.uid < 1000
    assert user.groups == ["bind"]
    assert user.shell == "/usr/sbin/nologin"


def test_the_unit_is_enabled_and_running(host: Host) -> None:
    assert host.service("named.service").is_enabled
    assert host.service("named.service").is_running


def test_the_sandbox(host: Host) -> None:
    assert exposure(host, "named.service") < 2.0
