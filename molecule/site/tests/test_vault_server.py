"""The OpenBao server."""

import pytest
from testinfra.host import Host

from testkit.lab.hosts import Lab
from testkit.lab.inspection import exposure, firewall, permissions

GROUPS = ["vault"]
FILES = {
    "/etc/openbao/openbao.hcl": "root:openbao 640",
    "/etc/openbao/tls/server.key": "root:openbao 640",
    "/run/openbao": "openbao:openbao 700",
    "/run/openbao/openbao.sock": "openbao:openbao 700",
    "/var/lib/openbao": "openbao:openbao 700",
    "/var/log/openbao": "openbao:adm 2750",
}


def test_owners_and_modes(host: Host) -> None:
    assert {path: permissions(host, path) for path in FILES} == FILES


def test_the_audit_log_is_private(host: Host) -> None:
    log = "/var/log/openbao/audit.log"  # a node that has never been active has none
    assert not host.file(log).exists or permissions(host, log) == "openbao:adm 640"


def test_the_account(host: Host) -> None:
    user = host.user("openbao")
    assert 0 < user.uid < 1000
    assert user.groups == ["openbao"]
    assert user.shell == "/usr/sbin/nologin"


def test_the_account_cannot_change_programs_or_settings(host: Host) -> None:
    search = "find /etc /opt /usr /srv /home -not -type l -writable -print , -not -readable -prune"
    assert host.check_output(f"cd / && setpriv --reuid=openbao --regid=openbao --clear-groups {search}") == ""


@pytest.mark.parametrize("unit", ["openbao.service", "logrotate.timer"])
def test_the_unit_is_enabled_and_running(host: Host, unit: str) -> None:
    assert host.service(unit).is_enabled
    assert host.service(unit).is_running


def test_the_sandbox(host: Host) -> None:
    assert exposure(host, "openbao.service") < 3.0


def test_the_server_has_no_privileges_and_writes_no_core_dump(host: Host) -> None:
    pid = host.service("openbao.service").systemd_properties["MainPID"]
    assert host.check_output("ps -o user= -p %s", pid) == "openbao"
    assert host.file(f"/proc/{pid}/limits").contains("^Max core file size  *0  *0 ")


def test_the_firewall_limits_the_cluster_port_to_members(host: Host, lab: Lab) -> None:
    members = ", ".join(lab.addresses[node] for node in lab.nodes)
    assert firewall(host, "openbao_peers") == {
        "input": ["type filter hook input priority filter - 10; policy accept;", "tcp dport 8201 jump cluster_port"],
        "cluster_port": ['iifname "lo" accept', f"ip saddr {{ {members} }} accept", "reject with tcp reset"],
        "output": ["type filter hook output priority filter - 10; policy accept;", "tcp dport 8201 jump to_cluster_port"],
        "to_cluster_port": ['oifname "lo" accept', f"ip daddr {{ {members} }} accept", "reject with tcp reset"],
    }
