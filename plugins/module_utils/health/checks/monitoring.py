"""Metrics, alerts, heartbeats, and the health checks themselves."""

from __future__ import annotations

from collections.abc import Iterator

from ...node import pages
from ..facts import Facts, rule
from ..model import (
    CONTROLLER,
    CRITICAL,
    ELSEWHERE,
    HOST,
    METRIC,
    SERVICE,
    WARNING,
    Check,
    Finding,
    NotChecked,
)

# fmt: off
METRICS = Check("MetricsMissing", WARNING, HOST, pages.MONITORING,
    "The node has no metrics of its audit log, or of its health checks. Run egi.secrets.deploy.monitoring.",
    "If the playbook does not help, read `journalctl -u mtail -u secrets-metrics -u secrets-node-check` on the node.",
    delay="5m", why_not_local=ELSEWHERE, promql=f"""up{{job="secrets"}} == 1
    unless on (instance) (secrets_logins_failed_total and on (instance) {METRIC})
    or time() - secrets_node_check_timestamp_seconds > 300""")
# Alertmanager retries every five minutes, so a single failure clears before the delay ends. While this alert fires,
# Alertmanager's heartbeat stops, so that the heartbeat receiver notifies the operators.
NOT_SENT = Check("AlertsNotSent", CRITICAL, SERVICE, pages.TEST_ALARM,
    "Alertmanager cannot send notifications. See `journalctl -u prometheus-alertmanager` on its host.",
    "Repair the mail server or the webhook, and then run `egi.secrets.operate.test_alarm`.",
    delay="15m", labels=("integration",), why_not_local=ELSEWHERE,
    promql='sum by (integration) (increase(alertmanager_notifications_failed_total{job="secrets-alertmanager"}[10m])) > 0')
NOT_READ = Check("AlertsNotRead", WARNING, HOST, pages.MONITORING, "The controller cannot query Alertmanager.",
    "Start the monitoring host, and run `egi.secrets.deploy.monitoring`.",
    why_not_local=CONTROLLER)
NO_HEARTBEAT = Check("HeartbeatMissing", WARNING, HOST, pages.MONITORING, "The heartbeat is declared, but has never run.",
    "Add the node to `monitoring_heartbeat_urls` if it is missing there, and run `egi.secrets.site`.",
    why_not_local=CONTROLLER)
FAILED = Check("CheckFailed", WARNING, SERVICE, pages.UPGRADING,
    "A health check has crashed or cannot read its input, so a problem may go unnoticed.",
    "Run `egi.secrets.site`, so that all hosts have the programs of one release. If the problem stays, report the message "
    "from the status as a bug.", delay="5m")
# fmt: on


@rule(FAILED)
def unreadable_reports(facts: Facts) -> Iterator[Finding | NotChecked]:
    """Yield one problem for each kind of report that does not match its type."""
    for what in dict.fromkeys(report.what for report in facts.unreadable):
        reports = [report for report in facts.unreadable if report.what == what]
        hosts = ", ".join(dict.fromkeys(report.host for report in reports))
        subject = f"{what} on {hosts}" if hosts else what
        yield FAILED.found(f"The checks cannot read {subject}: {reports[0].why}. Run egi.secrets.site.", hosts)
        yield NotChecked(subject)
