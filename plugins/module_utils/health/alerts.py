"""The alert rules for Prometheus, made from the catalogue. docs/make_health.py writes them to files/alerts/."""

from __future__ import annotations

import re
from typing import Any

from ..node.pages import RESTORE_SITE
from . import catalogue
from .checks.names import OLD_HOLD
from .model import FOUND, HOST, METRIC, Check

_METRIC_SELECTOR_RE = re.compile(r"\b((?:vault|secrets|endpoint_failover|mtail|node)_\w+)(?:\{([^}]*)\})?")
# SecretsSiteHeld suppresses alerts during maintenance. It ends two minutes after the hold, because the metrics of a
# restarted server can arrive late. It ignores overdue holds, and stale metrics of a failover checker that has stopped.
_SITE_HELD_PROMQL = f"""max by (site) (max_over_time(endpoint_failover_site_held[2m])
    unless on (instance) time() - endpoint_failover_last_check_timestamp_seconds > 600) == 1
    unless on (site) {OLD_HOLD.promql}"""


def rules() -> list[dict[str, Any]]:
    """Return a rule for each check that has an alert expression, and one that reports maintenance to Alertmanager."""
    held = {
        "alert": "SecretsSiteHeld",
        "expr": _with_job_label(_SITE_HELD_PROMQL),
        "labels": {"severity": "none", "check_severity": "none"},
        "annotations": {"summary": "{{ $labels.site }} is held for maintenance.", "runbook": RESTORE_SITE},
    }
    return [*(_alert_rule(check) for check in catalogue.checks().values() if check.expression), held]


def _alert_rule(check: Check) -> dict[str, Any]:
    # Several nodes can report the same problem of the service. Merge their results into one alert.
    grouping = "without (check, severity, scope)" if check.scope == HOST else f"by ({', '.join(check.labels)})"
    node_results = f'max {grouping} ({METRIC}{{check="{check.name}"}}) == 1'
    details = "".join(f"{{{{ with $labels.{label} }}}} ({{{{ . }}}}){{{{ end }}}}" for label in check.labels)
    summary = "{{ $labels.what }}" if "what" in check.labels else check.summary + details
    return {
        "alert": check.alert,
        "expr": _with_job_label(check.expression.replace(FOUND, node_results)),
        **({} if check.delay == "0m" else {"for": check.delay}),
        "labels": {"severity": check.severity, "check": check.name, "check_severity": check.severity},
        "annotations": {"summary": "{{ with $labels.instance }}{{ . }}: {{ end }}" + summary, "runbook": check.link},
    }


def _with_job_label(expression: str) -> str:
    """Add `job="secrets"` to each metric without a job label, because this Prometheus may also monitor another Vault."""

    def with_job(match: re.Match[str]) -> str:
        name, labels = match[1], match[2] or ""
        return match[0] if "job=" in labels else f'{name}{{job="secrets"{labels and ", "}{labels}}}'

    return _METRIC_SELECTOR_RE.sub(with_job, " ".join(expression.split()))
