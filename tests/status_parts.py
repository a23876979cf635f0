"""Gives the status what the command of an optional part has printed."""

from __future__ import annotations

import json

from ansible_collections.egi.secrets.plugins.module_utils.health import catalogue
from ansible_collections.egi.secrets.plugins.module_utils.health.facts import Facts
from ansible_collections.egi.secrets.plugins.module_utils.health.model import Report
from ansible_collections.egi.secrets.plugins.module_utils.status.report import Status, with_reports
from ansible_collections.egi.secrets.plugins.plugin_utils import part_reports


def status_with(part, group, printed, *, now=0, found=(), blocked=None, **variables):
    """`printed` has an object or a text for each host, or None if the host cannot be reached."""
    hosts = {}
    for name, output in printed.items():
        parts = {part: {"stdout": output if isinstance(output, str) else json.dumps(output)}}
        if group == "vault":
            parts |= {"state": {"time": now, "server": {}}, "member": {}}
        report = {"unreachable": True, "msg": "No route"} if output is None else {"parts": parts}
        hosts[name] = {
            "inventory_hostname": name,
            "vault_node_id": name,
            "group_names": [group],
            "vault_server_report": report,
        }
    reports = part_reports.reports({"groups": {group: list(hosts)}, "hostvars": hosts, **variables}, blocked)
    parts = {name: host["vault_server_report"].get("parts", {}) for name, host in hosts.items()}
    if rule := getattr(catalogue.subjects().get(part), "findings", None):
        reports.append(Report.of(rule(Facts(parts=parts))))
    return with_reports(Status([], "", "", todo=list(found)), reports)
