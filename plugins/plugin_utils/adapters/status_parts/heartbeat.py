"""Adds the state of the nodes' heartbeats to the status report."""

from ansible.errors import AnsibleError

from ansible_collections.egi.secrets.plugins.module_utils.health import mutes
from ansible_collections.egi.secrets.plugins.module_utils.health.checks.monitoring import NO_HEARTBEAT
from ansible_collections.egi.secrets.plugins.module_utils.health.model import (
    Report,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import muted_warnings, notifications
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.part_reports import PartInput, Variable


def command(variable: Variable) -> str:
    """Return the command that prints the report of a node's heartbeat."""
    try:
        declared = "vault" in variable("group_names") and bool(variable("monitoring_heartbeat_urls"))
    except AnsibleError:  # the URLs are encrypted with ansible-vault
        declared = True
    return "cat /var/lib/secrets-heartbeat/report.json" if declared else ""


def report(part_input: PartInput) -> Report:
    """Report nodes whose heartbeat is configured but not running.

    A heartbeat that is withheld because of a health problem is only a note, since that information can be a minute old.
    """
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
        if last_run and _active_mutes(last_run.get("mutes"), part_input) != _active_mutes(
            node.get(mutes.VARIABLE), part_input
        ):
            outdated.append(name)
    if outdated:
        message = f"The last heartbeat of {', '.join(outdated)} did not use the muted warnings of this inventory."
        notes.append(f"{message} Run egi.secrets.deploy.monitoring.")
    return Report(findings, notes)


def _active_mutes(entries: object, part_input: PartInput) -> set[mutes.Mute]:
    return set(muted_warnings.read(entries, part_input.variables["groups"], part_input.variables["hostvars"])[0])
