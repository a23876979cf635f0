"""Invalid settings on new hosts are refused with a useful message, and nothing is installed.

tests/integration/test_preflight.py has the refusals that need no host.
"""

import pytest

from testkit.lab.hosts import Lab
from testkit.lab.refusals import extra, refused
from testkit.waiting import wait_for


def test_the_key_of_another_certificate_is_refused(lab: Lab) -> None:
    refused(lab, *extra(vault_server_tls_key_file=str(lab.state / "tls/vault-infn.key")), says=["vault_server_tls_key_file"])


@pytest.mark.long
def test_a_port_that_another_process_uses_is_refused(lab: Lab) -> None:
    holds = "import socket, time; s = socket.create_server(('127.0.0.1', 8201)); time.sleep(600)"
    lab.ssh("vault-infn", f'systemd-run --quiet --unit=scenario-port python3 -c "{holds}"')
    try:
        wait_for(lambda: ":8201 " in lab.ssh("vault-infn", "ss -Hltn"), 10, "another process on the cluster port")
        refused(lab, says=["vault-infn", "8201 by python3 (pid ", "vault_cluster_port", "No server was changed"])
    finally:
        lab.ssh("vault-infn", "systemctl stop scenario-port")


@pytest.mark.long
def test_a_host_firewall_that_blocks_the_cluster_port_is_reported(lab: Lab) -> None:
    rules = "table inet site { chain input { type filter hook input priority 0; tcp dport 8201 drop; }; }"
    lab.ssh("vault-infn", f"nft '{rules}'")
    try:
        refused(lab, says=["vault-iisas cannot connect to vault-infn", "TCP port 8201"])
    finally:
        lab.ssh("vault-infn", "nft delete table inet site")


@pytest.mark.long
def test_check_mode_on_bare_hosts_fails_nothing_and_changes_nothing(lab: Lab) -> None:
    run = lab.play("deploy/vault.yml", "--check", "--diff")
    assert "cannot be checked" in run.text


def test_the_refused_runs_have_installed_nothing(lab: Lab) -> None:
    for node in lab.nodes:
        assert (
            lab.ssh(node, "ls -d /etc/openbao /opt/openbao /etc/systemd/system/openbao.service 2>/dev/null", check=False)
            == ""
        )
