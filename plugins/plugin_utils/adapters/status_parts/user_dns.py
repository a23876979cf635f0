"""Adds the Dynamic DNS for users to the status report: its problems, its host count, and any missing user blocks."""

from ansible_collections.egi.secrets.plugins.module_utils.health.checks.configuration import INCOMPLETE_BLOCK
from ansible_collections.egi.secrets.plugins.module_utils.health.checks.user_dns import PROBLEM, SILENT
from ansible_collections.egi.secrets.plugins.module_utils.health.model import (
    Report,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.host_results import is_left_out, read_error
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.part_reports import PartInput, Variable
from ansible_collections.egi.secrets.plugins.plugin_utils.users.blocks import REMOVAL

_COPY = "Run egi.secrets.deploy.user_dns with an operator's access token."


def command(variable: Variable) -> str:
    """Return the command that prints the status of the Dynamic DNS for users."""
    return "/usr/local/sbin/user-dns-status" if "user_dns" in variable("group_names") else ""


def report(part_input: PartInput) -> Report:
    """Report the status of each user_dns server, and check that it blocks every user whom the cluster blocks."""
    findings, notes, left_out = [], [], []
    subjects = [user["subject"] for user in part_input.blocked or () if user["why"] != REMOVAL]
    for host in part_input.hosts("user_dns"):
        name, output = f"The Dynamic DNS for users on {host['inventory_hostname']}", part_input.printed(host)
        if is_left_out(host):
            left_out.append(host["inventory_hostname"])
            continue
        if not output:
            why = read_error(host).get("why") or "it is not installed. Run egi.secrets.deploy.user_dns"
            findings.append(SILENT.found(f"{name} could not be read: {why}.", host["inventory_hostname"]))
            continue
        findings += [
            PROBLEM.found(f"Dynamic DNS for users: {problem}", host["inventory_hostname"]) for problem in output["problems"]
        ]
        if output["hosts"] is None:  # the service is down, which was already reported above
            continue
        notes.append(f"Hosts in the Dynamic DNS for users: {output['hosts']}.")
        any_case, exactly = output.get("blocked", ()), output.get("blocked_exactly", ())
        if missing := [subject for subject in subjects if subject.lower() not in any_case and subject not in exactly]:
            findings.append(INCOMPLETE_BLOCK.found(f"{name} is still open to blocked users: {', '.join(missing)}. {_COPY}"))
        elif part_input.blocked is None and not output.get("blocks_copied"):
            notes.append(f"{name} has never received the list of blocked users. {_COPY}")
    return Report(findings, notes, left_out)
