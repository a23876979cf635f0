"""The heartbeats of the nodes in the status."""

from __future__ import annotations

from ansible.errors import AnsibleError

from ansible_collections.egi.secrets.plugins.module_utils.health import mutes
from ansible_collections.egi.secrets.plugins.module_utils.health.checks.monitoring import NO_HEARTBEAT
from ansible_collections.egi.secrets.plugins.module_utils.health.model import (
    Report,
)
from ansible_collections.egi.secrets.plugins.plugin_utils import muted_warnings, notifications
from ansible_collections.egi.secrets.plugins.plugin_utils.part_reports import PartInput, Variable


def command(variable: Variable) -> str:
    """Return the command that prints the report of a node's heartbeat."""
    try:
        declared = "vault" in variable("group_names") and bool(variable("monitoring_heartbeat_urls"))
    except AnsibleError:  # they are encrypted
        declared = True
    return "cat /var/lib/secrets-heartbeat/report.json" if declared else ""


def report(part_input: PartInput) -> Report:
    """Return the nodes without a heartbeat. Why one is silent is only a note: that report can be a minute old."""
    findings, notes, outdated = [], [], []
    for node in part_input.hosts("vault"):
        name, found = node["inventory_hostname"], part_input.printed(node)
        if found is None or not notifications.has_heartbeat(name, node):
            continue
        if not found:
            what = (
                f"{name} sends no heartbeat. Add it to monitoring_heartbeat_urls if it is missing, and run egi.secrets.site."
            )
            findings.append(NO_HEARTBEAT.found(what, name))
        elif found["problems"]:
            notes.append(f"The heartbeat of {name} is silent: {found['problems'][0]}")
        if found.get("not_shared"):
            notes.append(f"The heartbeat of {name} cannot share its results with the other nodes: {found['not_shared']}.")
        if found and _in_effect(found.get("mutes"), part_input) != _in_effect(node.get(mutes.VARIABLE), part_input):
            outdated.append(name)
    if outdated:
        what = f"The last heartbeat of {', '.join(outdated)} did not use the muted warnings of this inventory."
        notes.append(f"{what} Run egi.secrets.deploy.monitoring.")
    return Report(findings, notes)


def _in_effect(entries: object, part_input: PartInput) -> set[mutes.Mute]:
    return set(muted_warnings.read(entries, part_input.variables["groups"], part_input.variables["hostvars"])[0])
