"""The first runs on bare hosts, without a DynDNS service. One node imitates Ubuntu."""

import json

from testkit.lab import central_log, ubuntu
from testkit.lab.controller import Controller
from testkit.lab.hosts import Lab, Run, leaks
from testkit.lab.new_operators import UBUNTU, assert_all_is_well, stand_up
from testkit.stand_ins.heartbeats import Receiver
from testkit.waiting import wait_for

# Polls Ansible's temporary directories, and logs to /run/seen each file that contains a line from /run/watched.
WATCH = """while :; do grep -rlaFf /run/watched /home/debian/.ansible /root/.ansible /tmp >> /run/seen; sleep 0.1; done"""


def is_bare(lab: Lab, node: str) -> bool:
    return lab.ssh(node, "ls -d /etc/openbao /opt/openbao /usr/local/*bin/* 2> /dev/null", check=False) == ""


def test_a_mistake_in_the_last_part_of_the_inventory_stops_the_first_run(lab: Lab, controller: Controller) -> None:
    run = controller.run(
        "site", "-e", "endpoint_failover_dyndns_url=https://dyndns-iisas.lab.test/nic/update", password=True
    )

    assert run.returncode != 0
    assert "endpoint_failover_dns_servers" in run.text or "endpoint_secrets" in run.text, run.output[-3000:]
    assert all(is_bare(lab, node) for node in lab.nodes)


def test_a_stopped_vault_that_was_installed_by_hand_is_refused(lab: Lab, controller: Controller) -> None:
    lab.ssh("vault-ifca", "mkdir -p /etc/vault.d /opt/vault/data; touch /opt/vault/data/vault.db")
    lab.ssh("vault-ifca", "cat > /etc/vault.d/vault.hcl", stdin='storage "raft" { path = "/opt/vault/data" }\n')
    run = controller.run("deploy.vault", password=True)
    lab.ssh("vault-ifca", "rm -r /etc/vault.d /opt/vault")

    assert run.returncode != 0
    assert "/etc/vault.d/vault.hcl" in run.text, run.output[-3000:]
    assert all(is_bare(lab, node) for node in lab.nodes)


def test_a_firewall_on_a_node_is_reported_before_anything_changes(lab: Lab, controller: Controller) -> None:
    table = "table inet site { chain input { type filter hook input priority 0; tcp dport 8201 drop; }; }\n"
    lab.ssh("vault-infn", "nft --file -", stdin=table)
    run = controller.run("deploy.vault", password=True)
    lab.ssh("vault-infn", "nft delete table inet site")

    assert run.returncode != 0
    assert f"cannot connect to vault-infn ({lab.addresses['vault-infn']}) on TCP port 8201" in run.text, run.output[-3000:]
    assert all(is_bare(lab, node) for node in lab.nodes)


def test_three_runs_install_the_service_and_no_temporary_file_has_the_tls_key(
    lab: Lab, controller: Controller, receiver: Receiver
) -> None:
    node = "vault-iisas"
    lines = [line for line in lab.secret(f"tls/{node}.key").splitlines() if len(line) > 40]
    lab.ssh(node, f"cat > /run/watched; systemd-run --quiet --unit=watch sh -c '{WATCH}'", stdin="\n".join(lines) + "\n")
    assert min(lab.round_trips().values()) >= 20

    stand_up(lab, controller, receiver)

    assert lab.ssh(node, "cat /run/seen") == ""
    lab.ssh(node, "cp /run/watched /tmp/planted")
    wait_for(lambda: "/tmp/planted" in lab.ssh(node, "cat /run/seen"), 10, "the watcher to find a planted key")
    lab.ssh(node, "systemctl stop watch; rm /tmp/planted")
    assert leaks((controller.home / "runs.log").read_text(), lines) == []


def test_the_new_service_has_backup_timers_and_a_healthy_status(lab: Lab, controller: Controller) -> None:
    assert all(lab.ssh(node, "systemctl is-active secrets-backup.timer").strip() == "active" for node in lab.nodes)
    assert_all_is_well(lab, controller)


def test_ubuntu_keeps_the_audit_log_out_of_auth_log(lab: Lab) -> None:
    assert lab.active() == UBUNTU
    lab.api(UBUNTU, "GET", "secrets/not-for-auth-log")
    wait_for(lambda: "not-for-auth-log" in lab.ssh(UBUNTU, "journalctl -t openbao-audit -n 200"), 60, "the entry")
    lab.ssh(UBUNTU, "logger --priority authpriv.info a-later-line")

    wait_for(lambda: "a-later-line" in lab.ssh(UBUNTU, "cat /var/log/auth.log"), 60, "a later line in auth.log")
    assert "not-for-auth-log" not in lab.ssh(UBUNTU, "cat /var/log/auth.log /var/log/syslog")


def test_unprivileged_rsyslog_on_ubuntu_can_read_the_tls_key_only_while_it_ships_the_audit_log(
    lab: Lab, controller: Controller
) -> None:
    def deploy(**variables: object) -> Run:
        return controller.run("deploy.monitoring", "--limit", UBUNTU, "-e", json.dumps(variables), password=True)

    central_log.receive_on(lab, "vm")
    shipping = {"monitoring_audit_host": "vm.lab.test", "monitoring_clients": [lab.addresses["vm"]]}
    key, metrics = "/etc/openbao/tls/server.key", "cat /var/lib/secrets-metrics/server/shipping.prom"
    lab.ssh(UBUNTU, "install --mode 0600 /dev/null /etc/only-root.key")
    assert "who cannot read /etc/only-root.key" in deploy(**shipping, monitoring_audit_key="/etc/only-root.key").text

    sending = deploy(**shipping)
    assert sending.returncode == 0, sending.output[-3000:]
    lab.api(UBUNTU, "GET", "secrets/sent-by-ubuntu")

    wait_for(lambda: "sent-by-ubuntu" in lab.ssh("vm", f"cat {central_log.FILE}", check=False), 120, "the entry to arrive")
    wait_for(lambda: "shipping_failed_total 0" in lab.ssh(UBUNTU, metrics, check=False), 120, "the statistics of rsyslog")
    assert lab.ssh(UBUNTU, "ps -C rsyslogd -o user=").split() == ["syslog"]
    assert "Permission denied" not in lab.ssh(UBUNTU, "journalctl --unit rsyslog")
    assert f'"{key}" r,' in lab.ssh(UBUNTU, f"cat {ubuntu.COMPILED}")

    assert deploy().returncode == 0
    assert lab.ssh(UBUNTU, f"runuser -u syslog -- test -r {key} || echo refused").strip() == "refused"
    assert key not in lab.ssh(UBUNTU, f"cat {ubuntu.COMPILED}")
