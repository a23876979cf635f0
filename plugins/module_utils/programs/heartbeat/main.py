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
_OWN_JOB = ("unit", "secrets-heartbeat.service")


def beat(facts: Facts, settings: Mapping[str, Any], report_file: Path) -> int:
    """Call the URLs that are due, and write the report. Return 1 if the receiver does not watch this node.

    Args:
        facts: of this node.
        settings: `node`, `members` (each with `node` and `url`), `service_url`, `warning_url`, `proxy`, `interval` (s),
            `mutes` and `node_ids` (the first arguments of `mutes.read`).
        report_file: also keeps what the next run needs.
    """
    node, now, proxy = settings["node"], time.time(), settings["proxy"]
    node_urls = {each["node"]: each["url"] for each in settings["members"] if each["url"]}
    urls = routing.Urls(node_urls, settings["service_url"], settings["warning_url"])
    names = {url: name for name, url in (*node_urls.items(), ("the service", urls.service), ("the warnings", urls.warning))}
    kept = report.read(report_file)
    kept.update({"time": now, "refused": [], "mutes": settings.get("mutes", [])})
    findings = [each for each in local.findings(facts) if _OWN_JOB not in each.labels]
    record = kept["record"] = routing.record_of(node, findings, kept["record"], now)
    due = _due(facts, settings, urls, record, kept)
    is_healthy = facts.has_leader and not any(each.check.channel == NODE for each in findings)
    silent_before, kept["silent_since"] = kept["silent_since"], {}
    reported_before, kept["reported_down"] = kept["reported_down"], []
    for url, reasons in due.items():
        key = hashlib.sha256(url.encode()).hexdigest()[:16]
        # A receiver raises no alarm before the first call.
        is_new = key not in kept["known_urls"] and is_healthy and (url == node_urls[node] or url not in node_urls.values())
        if reasons and not is_new:
            print(f"The heartbeat of {names[url]} is silent: {'; '.join(reasons)}.")
            since = kept["silent_since"][key] = silent_before.get(key, now)
            calls.log_reason(url, "; ".join(reasons), proxy)
            if now - since >= calls.KUMA_DOWN_DELAY:
                must_report = key not in reported_before and (url == node_urls[node] or facts.members[node].active)
                error = calls.report_down(url, "; ".join(reasons), proxy) if must_report else ""
                kept["reported_down"] += [] if error else [key]
        elif error := calls.call(url, proxy):
            kept["refused"].append(f"The heartbeat of {names[url]} was not accepted: {error}. Check its URL, and the proxy.")
        else:
            kept["known_urls"] = sorted({*kept["known_urls"], key})
            kept["called"] = now if url == node_urls[node] else kept["called"]
    checks = routing.checks_by_reason(record, *kept["others"].values())
    kept["problems"] = _messages(due.get(node_urls[node], []), checks, findings)
    files.write(report_file, json.dumps(kept), durable=False)
    for line in (*(f"Silent: {each}" for each in kept["problems"]), *kept["refused"]):
        print(line)
    if kept["problems"] and not kept["called"]:
        print("No heartbeat was ever sent, and a receiver waits for the first one before it raises alarms.")
    return int(bool(kept["refused"]) or not kept["called"])


def _due(
    facts: Facts, settings: Mapping[str, Any], urls: routing.Urls, record: routing.Record, kept: HeartbeatReport
) -> dict[str, list[str]]:
    """Share this node's record, and return URL → reasons not to call it. The others' records are updated in `kept`."""
    node, held, interval = settings["node"], facts.maintenance, settings["interval"]
    if not facts.has_leader:  # the other nodes call for one that is under maintenance
        own = [reason for reason, each in record["alarms"].items() if each["channel"] == NODE]
        return {} if node in held else {urls.nodes[node]: own or [f"{node} does not serve"]}
    try:
        others = sharing.exchange(node, record, [name for name in urls.nodes if name != node])
        kept.update({"others": others, "shared": record["time"], "not_shared": ""})
    except OSError as error:
        if not routing.is_fresh(kept["shared"], record["time"], interval):  # an election takes less time
            kept["not_shared"] = str(error).rstrip(".")
            return routing.due_without_sharing(
                node, record, urls, held=held, away=facts.away, active=facts.members[node].active
            )
    muted, _ = mutes.read(kept["mutes"], settings.get("node_ids", {}), record["time"])
    members = {name: other for name, other in kept["others"].items() if name in urls.nodes}
    records, checked = routing.without_muted(members | {node: record}, muted), users_path.last_checked(facts)
    return routing.due(node, records, urls, held=held, away=facts.away, interval=interval, path_checked=checked)


def _messages(reasons: list[str], checks: Mapping[str, str], findings: list[Finding]) -> list[str]:
    """Return this node's full messages for these reasons. Of another node's problem, only the reason is known."""
    found = []
    for reason in reasons:
        found += [each.what for each in findings if each.check.name == checks.get(reason)] or [f"{reason}."]
    return list(dict.fromkeys(found))


if __name__ == "__main__":
    given = json.loads(SETTINGS.read_text(encoding="utf-8"))
    sys.exit(beat(local.read(given), given, REPORT))
