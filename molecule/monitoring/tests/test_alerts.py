"""Each alert is caused on hosts, comes in time and alone, and ends. Planned work causes none."""

from __future__ import annotations

import json
import socket
from collections.abc import Callable

import pytest

from shared.alerts import Alerts
from shared.checkin import Checkin
from shared.lab import PROJECT, Lab, wait_for

EXPORTER = 9100
FILL_A_DISK = "mkdir -p /srv/full && mount -t tmpfs -o size=10M none /srv/full && head -c 9700k /dev/zero > /srv/full/file"

AUDIT_LOG = "/var/log/openbao/audit.log"
RULES = "/etc/prometheus/secrets-alerts.yml"
MINUTES = {  # in the rules: days → a minute
    "for: 7d": "for: 1m",
    "for: 15m": "for: 1m",
    "3 * max(secrets_backup_interval_seconds)": "60",
    "35 * 86400": "60",
}
OTHER_TIME = "/var/lib/secrets-metrics/server/time.prom"
ANOTHER_TIME = f"""
echo node_time_seconds $(date --date='10 minutes ago' +%s) > {OTHER_TIME}
sed -i 's/ARGS="/&--no-collector.time /' /etc/default/prometheus-node-exporter
systemctl restart prometheus-node-exporter"""


@pytest.fixture(scope="module")
def jwt(lab: Lab) -> Callable[[], str]:
    """Makes an access token of alice, since one does not last for all tests."""
    return lambda: Checkin(lab).token("alice")


@pytest.fixture(scope="module")
def alerts(lab: Lab, jwt: Callable[[], str]) -> Alerts:
    """The monitoring of a healthy service."""
    for part in ("config", "failover", "backup", "monitoring"):
        lab.play(f"deploy/{part}.yml", jwt=jwt())
    assert lab.play("deploy/monitoring.yml").recap("changed") == 0
    alerts = Alerts(lab)
    wait_for(lambda: len(alerts.query("secrets_logins_failed_total")) == len(lab.nodes), 120, "metrics of all nodes")
    return alerts


@pytest.fixture
def quiet(alerts: Alerts) -> Alerts:
    alerts.expect()
    return alerts


def standbys(lab: Lab) -> list[str]:
    active = lab.active()
    return [node for node in lab.nodes if node != active]


def unseal(lab: Lab) -> None:
    for operator in ("alice", "bob"):
        lab.play("operate/unseal.yml", operator=operator)


@pytest.mark.usefixtures("alerts")
def test_only_the_monitoring_host_can_read_the_metrics(lab: Lab) -> None:
    for node in lab.nodes:
        with pytest.raises(ConnectionRefusedError):
            socket.create_connection((lab.addresses[node], EXPORTER), timeout=5)


def test_each_panel_of_the_dashboard_has_data(lab: Lab, alerts: Alerts) -> None:
    for node in lab.nodes * 2:  # the hosts that receive a backup verify it in their next run
        lab.ssh(node, "systemctl start secrets-backup", check=False)
    panels = json.loads((PROJECT / "files/dashboards/grafana.json").read_text())["panels"]
    expressions = [panel["targets"][0]["expr"] for panel in panels]
    wait_for(lambda: all(map(alerts.query, expressions)), 300, "data in each panel: rates need the metrics of some minutes")


def test_a_server_that_stops_and_is_sealed_then(lab: Lab, quiet: Alerts) -> None:
    node = standbys(lab)[0]
    lab.ssh(node, "systemctl stop openbao")
    quiet.expect(f"SecretsServerStopped {node}")
    lab.ssh(node, "systemctl start openbao")
    quiet.expect(f"SecretsNodeSealed {node}")
    unseal(lab)
    quiet.expect()


def test_no_active_node(lab: Lab, quiet: Alerts) -> None:
    for node in standbys(lab):
        lab.ssh(node, "systemctl restart openbao")
    quiet.expect("SecretsNoActiveNode")
    unseal(lab)
    quiet.expect()


def test_a_lost_host(lab: Lab, quiet: Alerts) -> None:
    node = standbys(lab)[0]
    lab.podman("pause", f"{lab.resource}-{node}")
    try:
        quiet.expect(f"SecretsHostUnreachable {node}")
    finally:
        lab.podman("unpause", f"{lab.resource}-{node}")
    quiet.expect()


def test_planned_work_causes_no_alert(lab: Lab, quiet: Alerts, jwt: Callable[[], str]) -> None:
    lab.play("operate/drain-site.yml", "-e", "site=infn", jwt=jwt())
    lab.ssh("vault-infn", "systemctl stop openbao")
    for alert in ("SecretsServerStopped", "SecretsNoRedundancy"):
        quiet.wait_for_firing(alert)
    assert quiet.sent() == set()
    with quiet.watched() as alerts:
        lab.ssh("vault-infn", "systemctl stop secrets-metrics; systemctl start openbao")  # so its metrics come late
        unseal(lab)
        lab.play("operate/restore-site.yml", "-e", "site=infn", jwt=jwt())
        wait_for(lambda: not quiet.query("endpoint_failover_site_held == 1"), 120, "the release in Prometheus")
        lab.ssh("vault-infn", "systemctl start secrets-metrics")
        wait_for(lambda: not quiet.query("ALERTS{alertname='SecretsSiteHeld'}"), 300, "the end of the suppression")
    assert alerts == set()


def test_the_node_exporter_accepts_all_metrics(lab: Lab, quiet: Alerts) -> None:
    assert quiet.query("max_over_time(node_textfile_scrape_error[1h]) > 0") == []
    assert "error gathering" not in lab.ssh(lab.active(), "journalctl --no-pager --unit prometheus-node-exporter")


def test_services_that_stop_beside_the_server(lab: Lab, quiet: Alerts) -> None:
    """The checker, the metrics, the audit log, a DNS server, and the resolver of those who use the generic names."""
    active, (checker, metrics) = lab.active(), standbys(lab)
    names = [each["metric"]["instance"] for each in quiet.query('probe_success{generic_name="yes"}')]
    assert names
    lab.ssh(checker, "systemctl stop cron; pkill --uid endpoint-failover")
    lab.ssh(metrics, "systemctl stop mtail")
    # The server cannot open its log after a rotation. Its second audit device, the journal, still works.
    lab.ssh(active, f"mv {AUDIT_LOG} {AUDIT_LOG}.old && mkdir {AUDIT_LOG} && systemctl reload openbao")
    lab.ssh("monitor", "systemctl stop unbound")
    quiet.expect(
        f"SecretsCheckerSilent {checker}",
        f"SecretsMetricsMissing {metrics}",
        f"SecretsAuditFails {active}",
        *(f"SecretsNameNotServed {name}" for name in names),
        within=900,
    )
    lab.ssh("monitor", "systemctl start unbound")
    lab.ssh(active, f"rmdir {AUDIT_LOG} && mv {AUDIT_LOG}.old {AUDIT_LOG} && systemctl reload openbao")
    lab.ssh(active, "systemctl restart mtail")  # as in docs/runbooks/full-disk.md
    lab.ssh(metrics, "systemctl start mtail")
    lab.ssh(checker, "systemctl start cron")
    quiet.expect(within=900)


def test_a_dns_server_that_stops(lab: Lab, quiet: Alerts) -> None:
    lab.ssh("ns-ifca", "systemctl stop named")
    quiet.expect(*(f"SecretsFailoverProblem {node}" for node in lab.nodes), within=600)
    lab.ssh("ns-ifca", "systemctl start named")
    quiet.expect()


def test_what_takes_days(lab: Lab, quiet: Alerts, jwt: Callable[[], str]) -> None:
    """With minutes instead of days in the rules. All hosts share one clock: one reports another time."""
    active, (pending, clock) = lab.active(), standbys(lab)
    rules = lab.ssh("monitor", f"cat {RULES}")
    shorter = rules
    for days, minute in MINUTES.items():
        assert days in shorter
        shorter = shorter.replace(days, minute)
    reload_with = f"cat > {RULES} && systemctl reload prometheus"
    lab.ssh("monitor", reload_with, stdin=shorter)
    lab.ssh(pending, "echo '# changed' >> /etc/openbao/openbao.hcl")
    lab.ssh(clock, ANOTHER_TIME)
    lab.play("lab/certificates.yml", "-e", f"only={active}", "-e", "lab_certificate_days=20")
    lab.play("operate/rotate-tls.yml", jwt=jwt())
    quiet.expect(
        f"SecretsRestartPending {pending}",
        f"SecretsClockWrong {clock}",
        f"SecretsCertificateExpires {active}",
        "SecretsBackupMissing",
        "SecretsRestoreNotRehearsed",
    )
    lab.play("lab/certificates.yml", "-e", f"only={active}")
    lab.play("operate/rotate-tls.yml", jwt=jwt())
    lab.ssh(clock, f"rm {OTHER_TIME}")
    lab.play("deploy/monitoring.yml")
    lab.ssh(pending, "sed -i '$d' /etc/openbao/openbao.hcl")
    lab.ssh("monitor", reload_with, stdin=rules)
    quiet.expect()


def test_what_only_the_audit_log_shows_and_a_full_disk(lab: Lab, quiet: Alerts) -> None:
    """All at once, because an increase of a counter counts for ten minutes."""
    active, standby = lab.active(), standbys(lab)[0]
    lab.ssh(standby, FILL_A_DISK)
    for _ in range(60):
        lab.api(active, "POST", "auth/approle/login", {"role_id": "unknown", "secret_id": "wrong"})
    login = {"jwt": Checkin(lab).token("alice"), "role": "configurator"}
    token = lab.api(active, "POST", "auth/jwt/login", login).body["auth"]["client_token"]
    policy = "sys/policies/acl/made-by-hand"
    assert lab.api(active, "PUT", policy, {"policy": 'path "x" {}'}, token=token).status in (200, 204)
    wrapped = lab.api(active, "GET", "auth/token/lookup-self", token=token, wrap="60s").body["wrap_info"]["token"]
    assert [lab.api(active, "POST", "sys/wrapping/unwrap", token=wrapped).status for _ in range(2)] == [200, 400]
    lab.api(active, "DELETE", policy, token=token)
    homes = json.dumps({"vault_cluster_gnupg_homes": [str(lab.state / "gpg" / name) for name in ("alice", "bob")]})
    lab.play("operate/generate-root.yml", "-e", "operator=alice", "-e", homes)
    lab.play("operate/discard-root.yml")
    quiet.expect(
        "SecretsLoginsFail",
        f"SecretsChangedByHand {active}",
        f"SecretsTokenProblem {active}",
        f"SecretsRootTokenUsed {active}",
        f"SecretsDiskFull {standby}",
    )
    lab.ssh(standby, "umount /srv/full")
    quiet.expect(within=900)  # s


def test_the_audit_log_arrives_at_a_central_host(lab: Lab, alerts: Alerts) -> None:
    """With the receiver's settings from the documentation. What is logged while it is away arrives later."""
    assert alerts
    page = (PROJECT / "docs/audit.md").read_text().replace("services.fedcloud.eu", "lab.test")
    settings = page[page.index("global(") :].partition("```")[0]
    lab.ssh("monitor", "apt-get install -qq --yes --no-install-recommends rsyslog rsyslog-relp > /dev/null")
    files = {"ca/ca.crt": "ssl/nodes-ca.crt", "tls/monitor.crt": "ssl/logs.crt", "tls/monitor.key": "ssl/logs.key"}
    for source, target in files.items():
        lab.ssh("monitor", f"cat > /etc/{target}", stdin=(lab.state / source).read_text())
    lab.ssh("monitor", "cat > /etc/rsyslog.d/secrets-audit.conf && systemctl restart rsyslog", stdin=settings)
    lab.play("deploy/monitoring.yml", "-e", "monitoring_audit_host=monitor.lab.test")

    def arrived(path: str) -> bool:
        return path in lab.ssh("monitor", "cat /var/log/secrets-audit.log", check=False)

    lab.api(lab.active(), "GET", "secrets/while-it-is-there")
    wait_for(lambda: arrived("secrets/while-it-is-there"), 90, "the entry")
    lab.ssh("monitor", "systemctl stop syslog.socket rsyslog")
    lab.api(lab.active(), "GET", "secrets/while-it-is-away")
    lab.ssh("monitor", "systemctl start rsyslog")
    wait_for(lambda: arrived("secrets/while-it-is-away"), 180, "the entry from the time without the host")


@pytest.mark.usefixtures("alerts")
def test_the_audit_log_is_no_longer_sent_although_the_first_run_was_killed(lab: Lab) -> None:
    lab.play("deploy/monitoring.yml", "-e", "monitoring_audit_host=monitor.lab.test")
    before = process_of(lab, "vault-infn", "rsyslog")
    assert lab.kill_at("deploy/monitoring.yml", lambda header, _: "Restart rsyslog" in header).returncode < 0
    lab.play("deploy/monitoring.yml")
    assert process_of(lab, "vault-infn", "rsyslog") != before


@pytest.mark.usefixtures("alerts")
def test_only_a_service_with_changed_files_is_restarted(lab: Lab) -> None:
    changed = [("vault-infn", "mtail"), ("monitor", "prometheus-alertmanager")]
    before = {each: process_of(lab, *each) for each in [*changed, ("vault-ifca", "mtail"), ("monitor", "prometheus")]}
    for host, service in changed:
        lab.ssh(host, f"touch /etc/default/{service}")  # as after a run that was killed before the restart
    lab.play("deploy/monitoring.yml")
    assert [each for each in before if process_of(lab, *each) != before[each]] == changed


def process_of(lab: Lab, host: str, service: str) -> str:
    return lab.ssh(host, f"systemctl show --property MainPID --value {service}")
