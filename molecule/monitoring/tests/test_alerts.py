"""Trigger each alert on real hosts, and check that it is sent without other alerts and then resolves.

Installation and planned maintenance must cause no alert.

Independent faults are injected at the same time, to keep the scenario short.
"""

import json
import socket
import time
from functools import partial

import pytest

from testkit.lab import backups
from testkit.lab.checkin import Checkin
from testkit.lab.hosts import Lab
from testkit.paths import ROOT
from testkit.waiting import wait_for

EXPORTER = 9100
FILL_A_DISK = "mkdir -p /srv/full && mount -t tmpfs -o size=10M none /srv/full && head -c 9700k /dev/zero > /srv/full/file"
AUDIT_LOG = "/var/log/openbao/audit.log"
OTHER_TIME = "/var/lib/secrets-metrics/server/time.prom"
EXPORTER_SETTINGS = "/etc/default/prometheus-node-exporter"
ANOTHER_TIME = f"""
echo node_time_seconds $(date --date='10 minutes ago' +%s) > {OTHER_TIME}
sed -i 's/ARGS="/&--no-collector.time /' {EXPORTER_SETTINGS}
systemctl restart prometheus-node-exporter"""
OWN_TIME = (
    f"rm {OTHER_TIME}; sed -i 's/--no-collector.time //' {EXPORTER_SETTINGS}; systemctl restart prometheus-node-exporter"
)
SECURITY = "SecretsRootTokenUsed|SecretsChangedByHand|SecretsTokenProblem|SecretsLoginsFail"


def standbys(lab: Lab) -> list[str]:
    active = lab.active()
    return [node for node in lab.nodes if node != active]


def security_alerts(service) -> list[str]:
    """Return the security alerts that have fired at any time."""
    return [
        each["metric"]["alertname"]
        for each in service.alerts.query(f"last_over_time(ALERTS{{alertname=~'{SECURITY}'}}[1d])")
    ]


def test_the_installation_causes_no_alert(quiet) -> None:
    assert quiet.alerts.query("secrets_root_token_requests_total > 0"), "it has used the first root token"
    assert security_alerts(quiet) == []
    assert quiet.alerts.query("min_over_time(secrets_backup_newest_copied[1h]) == 0") == []


@pytest.mark.usefixtures("service")
def test_only_the_monitoring_host_can_read_the_metrics(lab: Lab) -> None:
    for node in lab.nodes:
        with pytest.raises(ConnectionRefusedError):
            socket.create_connection((lab.addresses[node], EXPORTER), timeout=30)


def test_planned_work_causes_no_alert(lab: Lab, quiet) -> None:
    with quiet.alerts.watched() as sent:
        quiet.play("operate/drain_site.yml", "-e", "site=infn")
        lab.ssh("vault-infn", "systemctl stop openbao")
        quiet.play("operate/block_user.yml", "-e", "person=mallory@egi.eu")
        assert lab.api(lab.active(), "PUT", "sys/policies/acl/refused", {"policy": ""}).status == 403
        for alert in ("SecretsServerStopped", "SecretsNoRedundancy"):
            quiet.alerts.wait_for_firing(alert)
        assert "vault-infn is under maintenance" in quiet.play("operate/show_status.yml").text
        # Stop the exporter, so that the node's metrics return later than its server.
        lab.ssh("vault-infn", "systemctl stop secrets-metrics; systemctl start openbao")
        quiet.play("operate/unseal.yml")
        quiet.play("operate/restore_site.yml", "-e", "site=infn")
        lab.ssh("vault-infn", "systemctl start secrets-metrics")
        quiet.play("operate/unblock_user.yml", "-e", "person=mallory@egi.eu")
        wait_for(lambda: time.sleep(1) or not quiet.alerts.query("ALERTS{alertname='SecretsSiteHeld'}"), 300, "its end")
    assert sent == set()
    assert security_alerts(quiet) == []


def test_the_metrics_are_complete(lab: Lab, service) -> None:
    panels = json.loads((ROOT / "files/dashboards/grafana.json").read_text())["panels"]
    for panel in panels:  # on a busy machine, a scrape can time out
        wait_for(partial(service.alerts.query, panel["targets"][0]["expr"]), 60, f"data for the panel {panel['title']}")
    assert service.alerts.query("max_over_time(node_textfile_scrape_error[1h]) > 0") == []
    assert "error gathering" not in lab.ssh(lab.active(), "journalctl --no-pager --unit prometheus-node-exporter")
    page = lab.ssh(
        "monitor",
        "python3 -c \"import urllib.request as r; print(r.urlopen('http://localhost:9090/consoles/index.html').read())\"",
    )
    assert "Last rehearsal of a restore: never" in page


def test_a_test_alarm_and_a_failed_job_reach_the_webhook(lab: Lab, quiet, undo) -> None:
    node, job, rules = standbys(lab)[0], "secrets-audit-limit", quiet.rules.read_text()
    drop_in = f"/etc/systemd/system/{job}.service.d/broken.conf"
    undo.callback(quiet.use_rules, rules)
    quiet.use_rules(rules.replace("for: 900s", "for: 15s"))
    undo.callback(lab.ssh, node, f"rm {drop_in}; systemctl daemon-reload; systemctl start {job}")
    lab.ssh(node, f"cat > {drop_in}; systemctl daemon-reload; ! systemctl start {job}", stdin="[Service]\nExecStart=false\n")
    undo.callback(lab.ssh, node, "systemctl stop secrets-test-alarm")

    assert "SecretsTestAlarm must arrive" in quiet.play("operate/test_alarm.yml", "-e", f"node={node}").text

    quiet.expect(f"SecretsTestAlarm {node}", f"SecretsUnitFailed {node}")
    wait_for(lambda: any(b"SecretsTestAlarm" in each.content for each in quiet.receiver.calls), 60, "the webhook")


def test_the_heartbeat_stops_with_alertmanager_and_contains_no_other_alert(lab: Lab, service, undo) -> None:
    def silent() -> bool:
        return "heartbeat" in service.receiver.silent(grace=30)

    wait_for(lambda: not silent(), 60, "a heartbeat")
    undo.callback(lab.ssh, "monitor", "systemctl start prometheus-alertmanager")
    lab.ssh("monitor", "systemctl stop prometheus-alertmanager")
    wait_for(silent, 60, "silence")
    undo.close()
    wait_for(lambda: not silent(), 180, "the next heartbeat")

    sent = [json.loads(each.content)["alerts"] for each in service.receiver.calls if each.check == "heartbeat"]
    assert {alert["labels"]["alertname"] for alerts in sent for alert in alerts} == {"SecretsHeartbeat"}


def test_security_events_and_full_disks_cause_alerts(lab: Lab, quiet, undo) -> None:
    active, standby = lab.active(), standbys(lab)[0]
    # Counters alert for a short time only, so this test waits for the alerts one by one.
    with quiet.alerts.watched() as sent:
        for host, cause, repair in (
            (standby, FILL_A_DISK, "umount /srv/full"),
            ("ns-ifca", "systemctl stop named", "systemctl start named"),
            *((node, "fallocate -l 250M /var/lib/openbao/grown", "rm /var/lib/openbao/grown") for node in lab.nodes),
        ):
            undo.callback(lab.ssh, host, repair)
            lab.ssh(host, cause)
        for _ in range(60):
            lab.api(active, "POST", "auth/approle/login", {"role_id": "unknown", "secret_id": "wrong"})
            time.sleep(0.05)  # stay below the rate limit
        login = {"jwt": Checkin(lab).token("alice"), "role": "configurator"}
        token = lab.api(active, "POST", "auth/jwt/login", login).body["auth"]["client_token"]
        policy = "sys/policies/acl/made-by-hand"
        assert lab.api(active, "PUT", policy, {"policy": 'path "x" {}'}, token=token).status in (200, 204)
        wrapped = lab.api(active, "GET", "auth/token/lookup-self", token=token, wrap="60s").body["wrap_info"]["token"]
        assert [lab.api(active, "POST", "sys/wrapping/unwrap", token=wrapped).status for _ in range(2)] == [200, 400]
        lab.api(active, "DELETE", policy, token=token)
        lab.play("operate/generate_root.yml", "-e", "operator=alice", operator="bob")
        wait_for(lambda: "SecretsCeremonyOpen" in sent, 300, "the alert for the attempt that lacks a share")
        lab.play("operate/generate_root.yml", "-e", "operator=alice")
        wait_for(lambda: "SecretsRootTokenUsed" in sent, 180, "the alert for the token that is valid")
        quiet.play("operate/discard_root.yml")
        expected = {
            "SecretsCeremonyOpen",
            "SecretsRootTokenUsed",
            "SecretsLoginsFail",
            "SecretsDataGrows",
            *(f"{name} {active}" for name in ("SecretsChangedByHand", "SecretsTokenProblem", "SecretsRootTokenUsed")),
            f"SecretsDiskFull {standby}",
            *(f"SecretsFailoverProblem {node}" for node in lab.nodes),
        }
        wait_for(lambda: f"SecretsDiskFull {standby}" in sent, 180, "the alert that the status must show")
        status = lab.run("operate/show_status.yml")
        wait_for(lambda: expected <= sent, 180, f"the alerts {expected - sent}")
    assert sent == expected
    assert (status.returncode, "To do: Alert SecretsDiskFull" in status.text) == (2, True), status.output


def test_expiry_dates_and_failed_supporting_services_cause_alerts(lab: Lab, quiet, undo) -> None:
    """All containers share one clock, so a wrong clock is simulated with a fake metric."""
    active, (one, other) = lab.active(), standbys(lab)

    def certificate(days: int) -> None:
        lab.play("lab/certificates.yml", "-e", f"only={one}", "-e", f"lab_certificate_days={days}")
        # With a VM that does not trust the CA yet, the first run would only add the CA there.
        assert f"{days} days left" in quiet.play("operate/rotate_tls.yml", "--limit", "!clients").text

    def cause(host: str, command: str, repair: str) -> None:
        undo.callback(lab.ssh, host, repair)
        lab.ssh(host, command)

    undo.callback(certificate, 365)
    certificate(20)
    names = [each["metric"]["instance"] for each in quiet.alerts.query('probe_success{generic_name="yes"}')]
    assert names
    cause(one, "systemctl stop cron; pkill --uid endpoint-failover", "systemctl start cron")
    cause(one, "echo '# changed' >> /etc/openbao/openbao.hcl", "sed -i '$d' /etc/openbao/openbao.hcl")
    cause(one, "systemctl disable openbao", "systemctl enable openbao")
    cause(other, "systemctl stop mtail", "systemctl start mtail")
    cause(other, ANOTHER_TIME, OWN_TIME)
    cause("monitor", "systemctl stop unbound", "systemctl start unbound")

    # `other` refuses backups, and `one` cannot copy them.
    keys, copies = "/etc/secrets-backup/.ssh/authorized_keys", "/var/backups/secrets/copies"
    cause(other, f"mv {keys} {keys}.off", f"mv {keys}.off {keys}")
    cause(one, f"mkdir -p {copies}; chmod 0 {copies}", f"chmod 777 {copies}; systemctl start secrets-backup")
    for sender, receiver in ((one, active), (active, one)):
        lab.ssh(sender, backups.REQUEST, check=False)
        lab.ssh(receiver, "systemctl start secrets-backup", check=False)
    rules = quiet.rules.read_text()
    undo.callback(quiet.use_rules, rules)
    quiet.use_rules(rules.replace(str(35 * 86400), "60"))
    # Also change the thresholds on the nodes, so that even a new certificate and recent backups cause warnings.
    for node, file, edit in (
        (one, "node/certificates.py", "s/^WARNING_SHARE = .*/WARNING_SHARE = 2/"),
        (one, "health/checks/backups.py", "s/^GRACE = .*/GRACE = 0/"),
        (other, "health/checks/backups.py", "s/^GRACE = .*/GRACE = 60/; s/^MISSED = .*/MISSED = 0/"),
    ):
        path = f"/usr/local/lib/secrets-node-check/secrets_node/{file}"
        cause(node, f"sed --in-place=.real '{edit}' {path}", f"mv {path}.real {path}")

    undo.callback(lab.ssh, "monitor", "systemctl start rsyslog")
    lab.ssh("monitor", "systemctl stop syslog.socket rsyslog")
    lab.api(active, "GET", "secrets/while-it-is-away")
    wait_for(lambda: bool(quiet.alerts.query("secrets_audit_shipping_queued > 0")), 60, "the entry in the queue")
    # The server cannot open its log after a rotation. Its second audit device, the journal, still works.
    cause(
        active,
        f"mv {AUDIT_LOG} {AUDIT_LOG}.old && mkdir {AUDIT_LOG} && systemctl reload openbao",
        f"rmdir {AUDIT_LOG} && mv {AUDIT_LOG}.old {AUDIT_LOG} && systemctl reload openbao && systemctl restart mtail",
    )
    quiet.expect(
        *(
            f"Secrets{name} {one}"
            for name in ("CertificateExpires", "CheckerSilent", "RestartPending", "NodeProblem", "BackupNotCopied")
        ),
        *(f"Secrets{name} {other}" for name in ("MetricsMissing", "ClockWrong", "BackupNotStored")),
        *(f"Secrets{name} {active}" for name in ("AuditFails", "AuditNotShipped")),
        *(f"SecretsNameNotServed {name}" for name in names),
        "SecretsRestoreNotRehearsed",
    )


def test_queued_audit_entries_arrive_when_the_central_host_is_back(lab: Lab, quiet) -> None:
    assert "secrets/while-it-is-away" in lab.ssh("monitor", "cat /var/log/secrets-audit.log")
    assert quiet.alerts.query("secrets_audit_shipping_queued") != []


def test_stopped_servers_and_a_lost_host_cause_alerts(lab: Lab, service, undo) -> None:
    one, other = standbys(lab)
    lab.ssh(one, "systemctl stop openbao")
    service.expect(f"SecretsServerStopped {one}")
    lab.ssh(one, "systemctl start openbao")
    service.expect(f"SecretsNodeSealed {one}")
    lab.ssh(other, "systemctl restart openbao")
    service.expect("SecretsNoActiveNode")
    service.play("operate/unseal.yml")
    lost = standbys(lab)[0]
    undo.callback(lab.podman, "unpause", f"{lab.resource}-{lost}")
    lab.podman("pause", f"{lab.resource}-{lost}")
    service.expect(f"SecretsHostUnreachable {lost}")


@pytest.mark.long
def test_only_a_service_with_changed_files_is_restarted(lab: Lab, service) -> None:
    changed = [("vault-infn", "mtail"), ("monitor", "prometheus-alertmanager")]
    service.play("deploy/monitoring.yml", "--limit", "vault-infn:monitor")  # the tests before have touched files
    before = {
        each: process_of(lab, *each) for each in [*changed, ("vault-infn", "secrets-metrics"), ("monitor", "prometheus")]
    }
    for host, unit in changed:
        lab.ssh(host, f"touch /etc/default/{unit}")  # as after a run that was killed before the restart
    assert service.play("deploy/monitoring.yml", "--limit", "vault-infn:monitor").recap("changed") == len(changed)
    assert [each for each in before if process_of(lab, *each) != before[each]] == changed


@pytest.mark.long
@pytest.mark.usefixtures("quiet")
def test_disabling_audit_log_shipping_completes_after_a_killed_run(lab: Lab, service) -> None:
    options = ["--limit", "vault-infn", *service.options(monitoring_audit_host="")]
    before = process_of(lab, "vault-infn", "rsyslog")
    assert lab.kill_at("deploy/monitoring.yml", lambda header, _: "Restart rsyslog" in header, *options).returncode < 0
    lab.play("deploy/monitoring.yml", *options)
    assert process_of(lab, "vault-infn", "rsyslog") != before
    wait_for(
        lambda: not service.alerts.query("secrets_audit_shipping_queued{instance='vault-infn'}"), 60, "its metrics to end"
    )


def process_of(lab: Lab, host: str, service: str) -> str:
    return lab.ssh(host, f"systemctl show --property MainPID --value {service}")
