"""Adds firing Prometheus alerts to the status report. An alert counts as a problem unless its cause is already reported."""

import shlex
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.health import catalogue
from ansible_collections.egi.secrets.plugins.module_utils.health.checks.monitoring import NOT_READ
from ansible_collections.egi.secrets.plugins.module_utils.health.model import (
    CRITICAL,
    SERVICE,
    WARNING,
    Check,
    Finding,
    Report,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.host_results import is_left_out, one_line, read_error
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.part_reports import PartInput, Variable

_ALERTS_SCRIPT = Path(__file__).parents[4] / "roles/monitoring_server/files/read_alerts.py"
# After a repair, these alerts keep firing for a short time, although the status already finds no problem.
_SLOW_TO_RESOLVE_ALERTS = (
    "SecretsNoActiveNode",
    "SecretsHostUnreachable",
    "SecretsServerStopped",
    "SecretsNodeSealed",
    "SecretsNoRedundancy",
)


def command(variable: Variable) -> str:
    """Return the shell command that fetches the firing alerts from Alertmanager."""
    if "monitoring" not in variable("group_names"):
        return ""
    return f'"$PYTHON" -I -c {shlex.quote(_ALERTS_SCRIPT.read_text(encoding="utf-8"))} /etc/default/prometheus-alertmanager'


def report(part_input: PartInput) -> Report:
    """Report the firing alerts, and any monitoring host whose alerts could not be fetched."""
    hosts, findings, alerts = part_input.hosts("monitoring"), [], set[Finding]()
    for host in hosts:
        output, why = part_input.printed(host), read_error(host).get("why")
        if output and "alerts" in output:
            alerts.update(
                _alert_to_finding(alert) for alert in output["alerts"] if alert["labels"].get("severity") != "none"
            )
        elif output is not None:
            why = one_line(output.get("error", "Alertmanager does not respond"))
        if why:
            message = f"The alerts of {host['inventory_hostname']} could not be read: {why}. Alerts may not be delivered."
            findings.append(NOT_READ.found(f"{message} Start the host, and run egi.secrets.deploy.monitoring."))
    return Report(
        findings,
        not_checked=[host["inventory_hostname"] for host in hosts if is_left_out(host)],
        symptoms=sorted(alerts, key=str),
    )


def _alert_to_finding(alert: Mapping[str, Any]) -> Finding:
    """Convert an alert from Alertmanager's /api/v2/alerts to a finding.

    Edited or outdated alert rules may not refer to a known health check. In that case, build one from the alert's labels.
    """
    labels, annotations = alert["labels"], alert.get("annotations") or {}
    name, summary = labels["alertname"], annotations.get("summary", "")
    short, runbook = name.removeprefix("Secrets"), annotations.get("runbook", NOT_READ.runbook)
    fallback = Check(
        name, CRITICAL if labels.get("severity") == CRITICAL else WARNING, SERVICE, runbook, summary, "", alert_name=name
    )
    message = f"Alert {name}: {summary}"
    if name in _SLOW_TO_RESOLVE_ALERTS:
        message = f"The alert {name} still fires ({summary.rstrip('.')}). After a repair, it ends in two minutes."
    return catalogue.checks().get(labels.get("check", short), fallback).found(message, labels.get("instance", ""))
