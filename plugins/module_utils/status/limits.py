"""Budgets and the limit of the audit log in the status, from `limits` in what `secrets-backup status` prints."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ..node.pages import AUDIT, BUDGETS
from ..programs.common.report import Todo
from ..values import size_text

# The same as in the alerts.
_STALE = 900  # seconds
_AUDIT_SHARE = 0.7
_DELETED = 3 * 86400  # seconds

_SHOWN = 5  # folders
_STORED = "Writes to {folder} are refused: it stores {used}, and its budget is {budget}."
_WRITTEN = "Writes of {folder} to {place} are refused: they count {used} {period}, and the limit is {budget}."
_WRAPPED = "Reads and writes of {folder} are refused: wrapped answers count {used} {period}, and the limit is {budget}."
_REASONS = {"stored": _STORED, "written": _WRITTEN, "wrapped": _WRAPPED}
_PERIODS = {"hour": "in the last hour", "day": "in the last day", "life": "until their TTLs are over"}


def limits_todo(reports: Mapping[str, Mapping[str, Any] | None], *, has_leader: bool) -> Iterator[Todo]:
    """Yield the problems of all nodes. Programs of earlier releases report none."""
    for host, report in reports.items():
        if not report or not report.get("limits"):
            continue
        for job, found in report["limits"].items():
            if has_leader and report["now"] - found["checked"] > _STALE:
                why = f" {found['problem'].rstrip('.')}." if "problem" in found else ""
                what = f"The job secrets-{job} on {host} does not work, so a user could fill its disk.{why}"
                yield Todo(
                    f"{what} See `journalctl -u secrets-{job}`, or run egi.secrets.site.", BUDGETS, "SecretsLimitsFail"
                )
        yield from _stops(host, report["limits"]["budgets"])
        yield from _audit_log(host, report["limits"]["audit-limit"], report["now"])


def _stops(host: str, budgets: Mapping[str, Any]) -> Iterator[Todo]:
    if budgets.get("everybody"):
        what = "The writes of all users are refused, because disks of nodes are nearly full. Make space."
        stays = f" {host} does not step down: {budgets['stays_active']}." if budgets.get("stays_active") else ""
        yield Todo(what + stays, BUDGETS, "SecretsWritesStopped")
    # Release 1.1.0 reports one stop for each folder, without a place and a period.
    by_folder = [{"folder": folder, **stop} for folder, stop in budgets.get("stopped", {}).items()]
    stopped = sorted(budgets.get("stops", by_folder), key=lambda each: -each["used"])
    for stop in stopped[:_SHOWN]:
        words = {name: size_text(stop[name]) for name in ("used", "budget")}
        words["place"] = "their own folder" if stop.get("place") in (None, stop["folder"]) else stop["place"]
        words["period"] = _PERIODS.get(stop.get("period"), "lately")
        yield Todo(_REASONS[stop["reason"]].format(folder=stop["folder"], **words), BUDGETS, "SecretsOverBudget")
    if stopped[_SHOWN:]:
        yield Todo(f"More folders are over their budgets: {len(stopped) - _SHOWN}.", BUDGETS, "SecretsOverBudget")


def _audit_log(host: str, log: Mapping[str, Any], now: float) -> Iterator[Todo]:
    if log.get("used", 0) > _AUDIT_SHARE * log.get("room", 0):
        what = f"The audit log of {host} takes {size_text(log['used'])}. Above {size_text(log['room'])}, files are deleted."
        yield Todo(what, AUDIT, "SecretsAuditLarge")
    if now - log.get("deleted", 0) < _DELETED:
        what = f"{host} has deleted audit files before their time, {(now - log['deleted']) / 3600:.0f} h ago."
        yield Todo(what, AUDIT, "SecretsAuditDeleted")
