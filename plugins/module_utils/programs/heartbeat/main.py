"""The program `secrets-heartbeat`. Its timer runs it each minute: docs/monitoring.md."""

from __future__ import annotations

import hashlib
import json
import sys
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ...common import files
from ...health import local, mutes
from ...health.checks import users_path
from ...health.facts import Facts
from ...health.model import NODE, Finding
from . import calls, report, routing, sharing
from .report import HeartbeatReport

SETTINGS = Path("/etc/secrets-heartbeat/settings.json")
REPORT = Path("/var/lib/secrets-heartbeat/report.json")
_OWN_UNIT_LABEL = ("unit", "secrets-heartbeat.service")


def beat(facts: Facts, settings: Mapping[str, Any], report_file: Path) -> int:
    """Call the URLs that are due, and write the report. Return 1 if a heartbeat was refused, or none was ever sent.

    Args:
        facts: the health facts of this node.
        settings: `node`, `members` (each with `node` and `url`), `service_url`, `warning_url`, `proxy`, `interval` (s),
            `mutes` and `node_ids` (the first arguments of `mutes.read`).
        report_file: the file for the report, which also stores the state for the next run.
    """
    node, now, proxy = settings["node"], time.time(), settings["proxy"]
    node_urls = {member["node"]: member["url"] for member in settings["members"] if member["url"]}
    urls = routing.Urls(node_urls, settings["service_url"], settings["warning_url"])
    names = {url: name for name, url in (*node_urls.items(), ("the service", urls.service), ("the warnings", urls.warning))}
    state = report.read(report_file)
    state.update({"time": now, "refused": [], "mutes": settings.get("mutes", [])})
    findings = [finding for finding in local.findings(facts) if _OWN_UNIT_LABEL not in finding.labels]
    record = state["record"] = routing.record_of(node, findings, state["record"], now)
    due = _exchange_and_route(facts, settings, urls, record, state)
    is_healthy = facts.has_leader and not any(finding.check.channel == NODE for finding in findings)
    began = _track_warnings(due, record, state)
    silent_before, state["silent_since"] = state["silent_since"], {}
    reported_before, state["reported_down"] = state["reported_down"], []
    for url, reasons in due.items():
        key = hashlib.sha256(url.encode()).hexdigest()[:16]
        # Call a new URL once even if it has alarms, because the monitoring service only watches it after the first
        # heartbeat.
        is_new = key not in state["known_urls"] and is_healthy and (url == node_urls[node] or url not in node_urls.values())
        # A receiver notifies only when a URL goes silent, so a further warning needs one heartbeat before the next silence.
        # If that call fails, the silence continues, and the next run tries again.
        if routing.has_further_warning(reasons, began, silent_before.get(key, now), now) and not calls.call(url, proxy):
            print(f"The heartbeat of {names[url]} was sent once, to raise a new alarm for: {'; '.join(reasons)}.")
        elif reasons and not is_new:
            print(f"The heartbeat of {names[url]} is silent: {'; '.join(reasons)}.")
            since = state["silent_since"][key] = silent_before.get(key, now)
            calls.log_reason(url, "; ".join(reasons), proxy)
            if now - since >= calls.KUMA_DOWN_DELAY:
                must_report = key not in reported_before and (url == node_urls[node] or facts.members[node].active)
                error = calls.report_down(url, "; ".join(reasons), proxy) if must_report else ""
                state["reported_down"] += [] if error else [key]
        elif error := calls.call(url, proxy):
            state["refused"].append(
                f"The heartbeat of {names[url]} was not accepted: {error}. Check its URL, and the proxy."
            )
        else:
            state["known_urls"] = sorted({*state["known_urls"], key})
            state["called"] = now if url == node_urls[node] else state["called"]
    checks = routing.checks_by_reason(record, *state["others"].values())
    state["problems"] = _messages(due.get(node_urls[node], []), checks, findings)
    files.write(report_file, json.dumps(state), durable=False)
    for line in (*(f"Silent: {problem}" for problem in state["problems"]), *state["refused"]):
        print(line)
    if state["problems"] and not state["called"]:
        print("No heartbeat was ever sent, and a receiver waits for the first one before it raises alarms.")
    return int(bool(state["refused"]) or not state["called"])


def _exchange_and_route(
    facts: Facts, settings: Mapping[str, Any], urls: routing.Urls, record: routing.Record, state: HeartbeatReport
) -> dict[str, list[str]]:
    """Exchange health records with the other nodes, and return heartbeat URL → reasons to withhold that heartbeat.

    The other nodes' records are stored in `state`.
    """
    node, held, interval = settings["node"], facts.maintenance, settings["interval"]
    if not facts.has_leader:  # during maintenance, the other nodes send this node's heartbeat
        own = [reason for reason, alarm in record["alarms"].items() if alarm["channel"] == NODE]
        return {} if node in held else {urls.nodes[node]: own or [f"{node} does not serve"]}
    try:
        others = sharing.exchange(node, record, [name for name in urls.nodes if name != node])
        state.update({"others": others, "shared": record["time"], "not_shared": ""})
    except OSError as error:
        # Tolerate brief failures, such as during a leader election.
        if not routing.is_fresh(state["shared"], record["time"], interval):
            state["not_shared"] = str(error).rstrip(".")
            return routing.due_without_sharing(
                node, record, urls, held=held, away=facts.away, active=facts.members[node].active
            )
    muted, _ = mutes.read(state["mutes"], settings.get("node_ids", {}), record["time"])
    members = {name: other for name, other in state["others"].items() if name in urls.nodes}
    records, checked = routing.without_muted(members | {node: record}, muted), users_path.last_checked(facts)
    return routing.due(node, records, urls, held=held, away=facts.away, interval=interval, path_checked=checked)


def _track_warnings(due: Mapping[str, list[str]], record: routing.Record, state: HeartbeatReport) -> dict[str, float]:
    """Update `warned_since` in `state`, and return that time for each reason in `due` that is a warning."""
    warnings = routing.warnings_by_reason(record, *state["others"].values())
    checks = {reason: warnings[reason] for reasons in due.values() for reason in reasons if reason in warnings}
    state["warned_since"] = {check: state["warned_since"].get(check, record["time"]) for check in checks.values()}
    return {reason: state["warned_since"][check] for reason, check in checks.items()}


def _messages(reasons: list[str], checks: Mapping[str, str], findings: list[Finding]) -> list[str]:
    """Expand short alarm reasons into this node's full messages. Keep the reason if only another node saw the problem."""
    messages = []
    for reason in reasons:
        messages += [finding.what for finding in findings if finding.check.name == checks.get(reason)] or [f"{reason}."]
    return list(dict.fromkeys(messages))


if __name__ == "__main__":
    given = json.loads(SETTINGS.read_text(encoding="utf-8"))
    sys.exit(beat(local.read(given), given, REPORT))
