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
    except AnsibleError:  # the URLs are encrypted with ansible-vault
        declared = True
    return "cat /var/lib/secrets-heartbeat/report.json" if declared else ""


def report(part_input: PartInput) -> Report:
    """Report nodes without a heartbeat. A withheld heartbeat is only a note, because its report can be a minute old."""
    findings, notes, outdated = [], [], []
    for node in part_input.hosts("vault"):
        name, last_run = node["inventory_hostname"], part_input.printed(node)
        if last_run is None or not notifications.has_heartbeat(name, node):
            continue
        if not last_run:
            message = (
                f"{name} sends no heartbeat. Add it to monitoring_heartbeat_urls if it is missing, and run egi.secrets.site."
            )
            findings.append(NO_HEARTBEAT.found(message, name))
        elif last_run["problems"]:
            notes.append(f"The heartbeat of {name} is silent: {last_run['problems'][0]}")
        if last_run.get("not_shared"):
            notes.append(f"The heartbeat of {name} cannot share its results with the other nodes: {last_run['not_shared']}.")
        if last_run and _in_effect(last_run.get("mutes"), part_input) != _in_effect(node.get(mutes.VARIABLE), part_input):
            outdated.append(name)
    if outdated:
        message = f"The last heartbeat of {', '.join(outdated)} did not use the muted warnings of this inventory."
        notes.append(f"{message} Run egi.secrets.deploy.monitoring.")
    return Report(findings, notes)


def _in_effect(entries: object, part_input: PartInput) -> set[mutes.Mute]:
    return set(muted_warnings.read(entries, part_input.variables["groups"], part_input.variables["hostvars"])[0])
