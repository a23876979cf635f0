"""The monitoring itself."""

from __future__ import annotations

from ...node import pages
from ..model import (
    CONTROLLER,
    CRITICAL,
    ELSEWHERE,
    HOST,
    METRIC,
    SERVICE,
    WARNING,
    Check,
)

# fmt: off
METRICS = Check("MetricsMissing", WARNING, HOST, pages.MONITORING,
    "The node has no metrics of its audit log, or of its health checks. Run egi.secrets.deploy.monitoring.",
    delay="5m", unseen=ELSEWHERE, promql=f"""up{{job="secrets"}} == 1
    unless on (instance) (secrets_logins_failed_total and on (instance) {METRIC})
    or time() - secrets_node_check_timestamp_seconds > 300""")
# Alertmanager tries again every five minutes, so a single failure does not last this long. This alert stops its heartbeat.
NOT_SENT = Check("AlertsNotSent", CRITICAL, SERVICE, pages.TEST_ALARM,
    "Alertmanager cannot send notifications. See `journalctl -u prometheus-alertmanager` on its host.",
    delay="15m", labels=("integration",), unseen=ELSEWHERE,
    promql='sum by (integration) (increase(alertmanager_notifications_failed_total{job="secrets-alertmanager"}[10m])) > 0')
NOT_READ = Check("AlertsNotRead", WARNING, HOST, pages.MONITORING, "The controller cannot query Alertmanager.",
    unseen=CONTROLLER)
NO_HEARTBEAT = Check("HeartbeatMissing", WARNING, HOST, pages.MONITORING, "The heartbeat is declared, but has never run.",
    unseen=CONTROLLER)
# fmt: on
