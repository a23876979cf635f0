"""Builds the status from the command output of an optional component."""

import json

from ansible_collections.egi.secrets.plugins.module_utils.health import catalogue, parsing
from ansible_collections.egi.secrets.plugins.module_utils.health.facts import ServiceFacts
from ansible_collections.egi.secrets.plugins.module_utils.health.model import Report
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import part_reports
from ansible_collections.egi.secrets.plugins.plugin_utils.status.report import Status, with_reports
from tests.unit.plugin_utils.status.test_report import NO_BACKUPS, SEALED, state


def evaluated(subject, states, **service):
    """Evaluate the health rules of one subject in the catalogue. Fail if a host's report cannot be parsed."""
    hosts = [{"node_id": name, "site": name, "state": found} for name, found in states.items()]
    facts = parsing.parse(hosts, ServiceFacts(**service))
    assert not facts.unreadable, facts.unreadable
    return Report.of(result for rule in catalogue.rules_of(catalogue.subjects()[subject]) for result in rule.apply(facts))


def backup_findings(reports, *, has_leader, subject="backups"):
    """Return the problems in the output of `secrets-backup status` on each host. Missing fields are filled in."""
    complete = {host: report and NO_BACKUPS | report for host, report in reports.items()}
    return evaluated(subject, {"node": state() | ({} if has_leader else {"server": SEALED})}, backups=complete).findings


def limit_findings(reports, *, has_leader):
    """Return the problems in the field `limits` of the reports."""
    return backup_findings(reports, has_leader=has_leader, subject="limits")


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
