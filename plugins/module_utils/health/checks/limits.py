"""Storage quotas (budgets), and the size of the data and the audit log."""

from __future__ import annotations

from collections.abc import Iterator

from ...node import pages
from ...values import size_text
from ..facts import Facts, rule
from ..model import (
    CRITICAL,
    HISTORY,
    HOST,
    SERVICE,
    WARNING,
    Check,
    Finding,
)
from ..reports.backups import LimitsJob

_MAX_JOB_AGE = 900  # seconds
_AUDIT_WARNING_FRACTION = 0.7
_DELETION_WARNING_DURATION = 3 * 86400  # seconds

# fmt: off
WRITES_STOPPED = Check("WritesStopped", CRITICAL, SERVICE, pages.BUDGETS,
    "Writes are blocked for all users, because disks of nodes are nearly full. Free disk space.",
    "Free disk space on the nodes, or enlarge their disks. The block then ends automatically.")
OVER_BUDGET = Check("OverBudget", WARNING, SERVICE, pages.BUDGETS,
    "A user or VO exceeds a storage quota (budget), so their writes are blocked.",
    "Ask the user or VO to delete data or write less, or raise their quota.",
    labels=("folder", "reason"), routine=True)
JOB_FAILS = Check("LimitsFail", WARNING, HOST, pages.BUDGETS,
    f"A job that limits disk usage has not worked for {_MAX_JOB_AGE // 60} min.",
    "Read `journalctl -u secrets-budgets -u secrets-audit-limit` on the node. `egi.secrets.site` reinstalls both jobs.",
    delay="5m", labels=("part",),
    caused_by=tuple(f"secrets-{job}.{kind}" for job in ("budgets", "audit-limit") for kind in ("service", "timer")))
AUDIT_LARGE = Check("AuditLarge", WARNING, HOST, pages.AUDIT,
    f"The audit log has reached {100 * _AUDIT_WARNING_FRACTION:g} % of the size at which files are deleted. "
    "Copy those that you need.",
    "Copy the rotated files to another host. Then find out who sends so many requests, or give the log more disk space.")
AUDIT_DELETED = Check("AuditDeleted", WARNING, HOST, pages.AUDIT,
    f"Audit files were deleted early in the last {_DELETION_WARNING_DURATION // 86400} days. "
    "Somebody may be flooding the log on purpose.",
    "Search the audit log for the source of the requests, and block that user. If the load is normal, give the log more "
    "disk space.")
# Use the smallest growth of any node: users' writes enlarge all nodes, whereas a node that joins grows alone.
DATA_GROWS = Check("DataGrows", WARNING, SERVICE, pages.REMOVE_USER,
    "The data has grown by more than 200 MB in an hour. Run egi.secrets.operate.show_usage.",
    "Find the largest folders, and contact their owners. Block a user who abuses the service.",
    why_not_local=HISTORY, promql="min(secrets_data_bytes - min_over_time(secrets_data_bytes[1h])) > 200e6")
DATA_LARGE = Check("DataLarge", WARNING, SERVICE, pages.REMOVE_USER,
    "The data takes more than 500 MB and 25 % of its disk space on a node. Run egi.secrets.operate.show_usage.",
    "Remove data that is no longer needed, or enlarge the disks of the nodes.",
    delay="5m", why_not_local="only the exporter measures the data",
    promql="max(secrets_data_bytes / (secrets_data_bytes + secrets_data_free_bytes) and secrets_data_bytes > 500e6) > 0.25")
# fmt: on

_MAX_SHOWN = 5  # folders
_STORAGE_QUOTA_MESSAGE = "Writes to {folder} are refused: it stores {used}, and its storage quota is {budget}."
_WRITTEN = "Writes of {folder} to {place} are refused: they add up to {used} {period}, and the limit is {budget}."
_WRAP_LIMIT_MESSAGE = (
    "Reads and writes of {folder} are refused: wrapped responses add up to {used} {period}, and the limit is {budget}."
)
_ESTIMATED_WRAP_LIMIT_MESSAGE = (
    "The lockers of {folder} are suspended: wrapped responses of unknown size count as {used} {period}, and the limit is "
    "{budget}."
)
_REASONS = {"stored": _STORAGE_QUOTA_MESSAGE, "written": _WRITTEN, "wrapped": _WRAP_LIMIT_MESSAGE}
_PERIOD_PHRASES = {"hour": "in the last hour", "day": "in the last day", "life": "until they expire"}


@rule(JOB_FAILS)
def jobs(facts: Facts) -> Iterator[Finding]:
    """Yield a finding for each quota or audit size job without a recent successful run."""
    for host, report in facts.limits.items():
        for job, last_run in report["limits"].items():
            if facts.has_leader and report["now"] - last_run["checked"] > _MAX_JOB_AGE:
                why = f" {last_run['problem'].rstrip('.')}." if "problem" in last_run else ""
                text = f"The job secrets-{job} on {host} does not work, so a user could fill its disk.{why}"
                yield JOB_FAILS.found(f"{text} See `journalctl -u secrets-{job}`, or run egi.secrets.site.", host, part=job)


@rule(WRITES_STOPPED, OVER_BUDGET)
def quotas(facts: Facts) -> Iterator[Finding]:
    """Yield findings for writes that are blocked by a storage quota or by low disk space."""
    for host, report in facts.limits.items():
        if report["limits"]:
            yield from _blocked_write_findings(host, report["limits"]["budgets"])


@rule(AUDIT_LARGE, AUDIT_DELETED)
def audit_logs(facts: Facts) -> Iterator[Finding]:
    """Yield the audit logs that are near their size limit, or have reached it."""
    for host, report in facts.limits.items():
        if report["limits"]:
            yield from _audit_size_findings(host, report["limits"]["audit-limit"], report["now"])


def _blocked_write_findings(host: str, budgets: LimitsJob) -> Iterator[Finding]:
    if budgets.get("everybody"):
        message = "The writes of all users are refused, because disks of nodes are nearly full. Free disk space."
        step_down_note = f" {host} does not step down: {budgets['stays_active']}." if budgets.get("stays_active") else ""
        yield WRITES_STOPPED.found(message + step_down_note)
    exceeded = sorted(budgets.get("stops", []), key=lambda quota: -quota["used"])
    for stop in exceeded[:_MAX_SHOWN]:
        fields = {"used": size_text(stop["used"]), "budget": size_text(stop["budget"])}
        fields["place"] = "their own folder" if stop["place"] == stop["folder"] else stop["place"]
        fields["period"] = _PERIOD_PHRASES.get(stop["period"], "lately")
        template = _ESTIMATED_WRAP_LIMIT_MESSAGE if stop["place"] == "guessed" else _REASONS[stop["reason"]]
        message = template.format(folder=stop["folder"], **fields)
        yield OVER_BUDGET.found(message, folder=stop["folder"], reason=stop["reason"])
    if exceeded[_MAX_SHOWN:]:
        yield OVER_BUDGET.found(f"More folders exceed their quotas: {len(exceeded) - _MAX_SHOWN}.")


def _audit_size_findings(host: str, log: LimitsJob, now: float) -> Iterator[Finding]:
    if log.get("used", 0) > _AUDIT_WARNING_FRACTION * log.get("room", 0):
        text = f"The audit log of {host} takes {size_text(log['used'])}. Above {size_text(log['room'])}, files are deleted."
        yield AUDIT_LARGE.found(text, host)
    if now - log.get("deleted", 0) < _DELETION_WARNING_DURATION:
        text = f"{host} has deleted audit files early to free disk space, {(now - log['deleted']) / 3600:.0f} h ago."
        yield AUDIT_DELETED.found(text, host)
