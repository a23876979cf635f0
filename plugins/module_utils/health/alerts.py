"""The alert rules for Prometheus, made from the catalogue. docs/make_health.py writes them to files/alerts/."""

from __future__ import annotations

import re
from typing import Any

from ..node.pages import RESTORE_SITE
from . import catalogue
from .checks.names import OLD_HOLD
from .model import FOUND, HOST, METRIC, Check

# Operators route alerts by the label `severity`, so these alerts keep the value that they were released with.
# The label `check_severity` has the severity of the check.
_RELEASED_SEVERITIES = {
    "critical": "AuditDeleted DowntimeIsOutage RaftKeyNotReplaced RootTokenUsed",
    "warning": "FailoverProblem HostUnreachable MembersWrong NodeProblem NodeSealed ServerStopped TestAlarm",
    "info": "OperatorKeyExpires ReleaseUnknown RestartPending RestoreNotRehearsed TeamSecretDue",
}
_SELECTOR = re.compile(r"\b((?:vault|secrets|endpoint_failover|mtail|node)_\w+)(?:\{([^}]*)\})?")
# It ends two minutes after the hold, because the metrics of a restarted server can arrive later than the end of its hold.
# An old hold suppresses nothing, nor does the last report of a checker that has stopped.
_SITE_HELD = f"""max by (site) (max_over_time(endpoint_failover_site_held[2m])
    unless on (instance) time() - endpoint_failover_last_check_timestamp_seconds > 600) == 1
    unless on (site) {OLD_HOLD.promql}"""


def rules() -> list[dict[str, Any]]:
    """Return a rule for each check that Prometheus can see, and one that reports maintenance to Alertmanager."""
    held = {
        "alert": "SecretsSiteHeld",
        "expr": _of_our_jobs(_SITE_HELD),
        "labels": {"severity": "none", "check_severity": "none"},
        "annotations": {"summary": "{{ $labels.site }} is held for maintenance.", "runbook": RESTORE_SITE},
    }
    return [*(_rule(check) for check in catalogue.checks().values() if check.expression), held]


def severity_label(check: Check) -> str:
    """Return the label `severity` of a check's alert."""
    name = check.alert.removeprefix("Secrets")
    return next((label for label, names in _RELEASED_SEVERITIES.items() if name in names.split()), check.severity)


def _rule(check: Check) -> dict[str, Any]:
    # All nodes can report a problem of the service, which must be one alert.
    kept = "without (check, severity, scope)" if check.scope == HOST else f"by ({', '.join(check.labels)})"
    found = f'max {kept} ({METRIC}{{check="{check.name}"}}) == 1'
    details = "".join(f"{{{{ with $labels.{each} }}}} ({{{{ . }}}}){{{{ end }}}}" for each in check.labels)
    summary = "{{ $labels.what }}" if "what" in check.labels else check.summary + details
    return {
        "alert": check.alert,
        "expr": _of_our_jobs(check.expression.replace(FOUND, found)),
        **({} if check.delay == "0m" else {"for": check.delay}),
        "labels": {"severity": severity_label(check), "check": check.name, "check_severity": check.severity},
        "annotations": {"summary": "{{ with $labels.instance }}{{ . }}: {{ end }}" + summary, "runbook": check.link},
    }


def _of_our_jobs(expression: str) -> str:
    """Add the nodes' job to each metric without one, because the same Prometheus may watch another Vault."""

    def with_job(match: re.Match[str]) -> str:
        name, labels = match[1], match[2] or ""
        return match[0] if "job=" in labels else f'{name}{{job="secrets"{labels and ", "}{labels}}}'

    return _SELECTOR.sub(with_job, " ".join(expression.split()))
