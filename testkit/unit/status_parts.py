"""Builds the status from the command output of an optional component."""

import json

from ansible_collections.egi.secrets.plugins.module_utils.health import catalogue
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import part_reports
from ansible_collections.egi.secrets.plugins.plugin_utils.status.report import Status, with_reports
from testkit.unit.node_reports import evaluated, state


def status_with(part, group, printed, *, now=0, found=(), blocked=None, **variables):
    """Build the status from the output of a component's status command.

    `printed` maps each host to its output (an object or text), or to None if the host is unreachable.
    """
    hosts = {}
    for name, output in printed.items():
        parts = {part: {"stdout": output if isinstance(output, str) else json.dumps(output)}}
        if group == "vault":
            parts |= {"state": state() | {"time": now}, "member": {"bundle": ""}}
        report = {"unreachable": True, "msg": "No route"} if output is None else {"parts": parts}
        hosts[name] = {
            "inventory_hostname": name,
            "vault_node_id": name,
            "group_names": [group],
            "vault_server_report": report,
        }
    reports = part_reports.reports({"groups": {group: list(hosts)}, "hostvars": hosts, **variables}, blocked)
    parts = {name: host["vault_server_report"].get("parts", {}) for name, host in hosts.items()}
    if part in catalogue.sources():
        reports.append(evaluated(part, {name: found.get("state") for name, found in parts.items()}, parts=parts))
    return with_reports(Status([], "", "", todo=list(found)), reports)
