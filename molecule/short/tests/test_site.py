"""All of site.yml, with backups and node metrics."""

from pathlib import Path

import yaml

from testkit.lab import backups
from testkit.lab.alerts import Alerts
from testkit.lab.hosts import Lab
from testkit.lab.upgrades import server_pids
from testkit.paths import ROOT
from testkit.waiting import wait_for

IMPORT = "ansible.builtin.import_playbook"
# converge.yml and the earlier tests have run these steps. Repeating them would take three minutes.
DEPLOYED = {
    "Deploy the DNS servers",
    "Deploy the DynDNS server",
    "Deploy the nodes and the cluster",
    "Configure auth methods, policies and VOs",
    "Deploy the failover checkers",
    "End a run of the first key ceremony",
}


def test_the_rest_of_site_yml_adds_backups_and_monitoring_and_restarts_no_server(lab: Lab, jwt: str, tmp_path: Path) -> None:
    """The tests below depend on what this test deploys."""
    *site, _ = yaml.safe_load((ROOT / "playbooks/site.yml").read_text())  # the last play only reports
    rest = [part for part in site if part["name"] not in DEPLOYED]
    assert len(rest) == len(site) - len(DEPLOYED)
    rest = [part | {IMPORT: str(ROOT / "playbooks" / part[IMPORT])} if IMPORT in part else part for part in rest]
    (tmp_path / "rest.yml").write_text(yaml.safe_dump(rest))
    before = server_pids(lab)

    lab.play(str(tmp_path / "rest.yml"), jwt=jwt)

    assert server_pids(lab) == before


def test_each_node_takes_a_backup_that_another_verifies(lab: Lab) -> None:
    """This includes the node whose name resolves to 127.0.1.1 in its /etc/hosts."""

    def verified() -> set[str]:
        return {each["sender"] for each in backups.verified(lab)}

    def all_verified() -> bool:
        for node in sorted(set(lab.nodes) - verified()):
            lab.ssh(node, backups.TAKE)
        for node in lab.nodes:
            lab.ssh(node, "systemctl start secrets-backup", check=False)
        return verified() >= set(lab.nodes)

    wait_for(all_verified, 120, "a verified backup of each node")


def test_a_node_publishes_its_metrics(lab: Lab) -> None:
    def published(node: str) -> bool:
        text = lab.ssh(node, "curl --silent http://127.0.0.1:9100/metrics", check=False)
        return "vault_core_unsealed" in text and "secrets_audit_lines_not_understood_total 0" in text

    wait_for(lambda: all(map(published, lab.nodes)), 60, "the metrics of the server and of its audit log")


def test_mtail_counts_failed_logins_after_the_audit_log_is_rotated(lab: Lab) -> None:
    node = lab.active()

    def count_after_a_failed_login() -> int:
        lab.api(node, "POST", "auth/jwt/login", {"jwt": "invalid"})
        return int(lab.ssh(node, "curl --silent 127.0.0.1:3903/metrics | grep ^secrets_logins_failed_total").split()[1])

    lab.ssh(node, "logrotate --force /etc/logrotate.d/openbao")
    wait_for(lambda: lab.ssh(node, "find /var/log/openbao/audit.log -size +0") != "", 60, "the server to use the new file")
    before = count_after_a_failed_login()

    wait_for(lambda: count_after_a_failed_login() > before, 60, "mtail to count a failed login")


def test_only_prometheus_can_read_the_metrics(lab: Lab) -> None:
    node, other = lab.nodes[:2]
    connect = f"timeout 5 bash -c '< /dev/tcp/{lab.addresses[node]}/9100' && echo connected"

    assert lab.ssh(other, connect, check=False) == ""
    wait_for(lambda: len(Alerts(lab).query('up{job="secrets"} == 1')) == len(lab.nodes), 60, "Prometheus to read all nodes")
