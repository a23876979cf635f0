"""The program `secrets-heartbeat`. Its timer runs it each minute: docs/monitoring.md."""

from __future__ import annotations

import json
import sys
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ...node import report, state
from ...status import heartbeat
from ..common import files
from . import calls

SETTINGS = Path("/etc/secrets-heartbeat/settings.json")
REPORT = Path("/var/lib/secrets-heartbeat/report.json")
_CHECKER = Path("/etc/endpoint-failover")


def look(settings: Mapping[str, Any]) -> heartbeat.View:
    """Read this node as the status does, and ask the others.

    Args:
        settings: those of the program node_check, and `members`, each with `node`, `site`, `api`, `address` and `url`.
    """
    node, members = settings["node"], settings["members"]
    options = settings["options"] | {"firewall_definition": state.text_of(Path(settings["firewall_file"]))}
    return heartbeat.View(
        node=node,
        sites={each["node"]: each["site"] for each in members},
        parts=report.read(["vault"], options, settings["member"], {}),
        peers={each["node"]: calls.ask(each, options["ca"]) for each in members if each["node"] != node},
        has_checker=_CHECKER.exists(),
    )


def beat(view: heartbeat.View, urls: Mapping[str, str], report_file: Path) -> int:
    """Call the URLs that are due, and write the report. Return 1 if the receiver does not watch this node."""
    held, called = heartbeat.in_maintenance(view), files.read_or_empty(report_file).get("called")
    problems = [] if view.node in held else [each.what for each in heartbeat.problems(view)]
    due = [node for node, url in urls.items() if url and (node in held or (node == view.node and not problems))]
    errors = {node: calls.call(urls[node]) for node in due}
    if errors.get(view.node) == "":
        called = time.time()
    files.write(report_file, json.dumps({"time": time.time(), "called": called, "problems": problems}), durable=False)
    for problem in problems:
        print(f"Silent: {problem}")
    for node, error in errors.items():
        if error:
            print(f"The heartbeat of {node} was not accepted: {error}. Check monitoring_heartbeat_urls.")
    if problems and not called:
        print("No heartbeat was ever sent, and a receiver waits for the first one before it raises alarms.")
    return int(any(errors.values()) or not called)


if __name__ == "__main__":
    given = json.loads(SETTINGS.read_text(encoding="utf-8"))
    sys.exit(beat(look(given), {each["node"]: each["url"] for each in given["members"]}, REPORT))
