"""Checks that the quorum is really lost, and that the surviving members can form a cluster of their own."""

import re

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.host_results import results_of
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import lost_hosts


def check_lost_named(task: Operation) -> Findings:
    """Check that the operator has named the lost hosts, and has moved them out of the group vault."""
    lost = task.variable("__recovery_lost")
    if lost and set(lost) <= set(task.variables["groups"].get("spare", ())):
        return Findings()
    problem = "In the inventory, move the lost hosts from the group vault to the group spare."
    return Findings([f"{problem} Then name them: -e lost=<host>,<host>."], stops=True)


def check_has_data(task: Operation) -> Findings:
    """Check that this host has the data of a member."""
    if task.variables["vault_server_state"]["has_raft_data"]:
        return Findings()
    return Findings(
        [
            f"{task.variable('inventory_hostname')} has no Raft data. Move it to the group spare. Add it again with "
            "egi.secrets.operate.replace_site afterwards."
        ]
    )


def check_survivor(task: Operation) -> Findings:
    """Check that this node is not active, and that each member in its configuration survives or is named as lost."""
    name, problems = task.variable("inventory_hostname"), []
    known = task.hosts([*task.variables["groups"]["vault"], *task.variable("__recovery_lost")])
    configured = re.findall(r'leader_api_addr *= *"([^"]+)"', task.variables["__recovery_configuration"]["content"])
    if unnamed := sorted(set(configured) - {host["vault_api_address"] for host in known}):
        problems.append(
            f"{name} has further members in its configuration: {', '.join(unnamed)}. If they are lost too, name them in "
            "-e lost=. If not, put them into the group vault."
        )
    if ((task.variables["vault_server_state"].get("server") or {}).get("leader") or {}).get("is_self"):
        problems.append(
            f"{name} is active, so the cluster has a quorum. To replace lost members, run egi.secrets.operate.replace_site."
        )
    return Findings(problems)


def check_lost_hosts(task: Operation) -> Findings:
    """Check that no lost host has, or may have, the data of a member. Return those that are `down`."""
    searches = results_of(task.hosts(task.variable("__recovery_lost")), "__recovery_raft_log")
    answers = [*task.variables["__recovery_answers"]["results"], *task.variables["__recovery_answers_here"]["results"]]
    found, problems = lost_hosts.verdict(searches, answers), []
    if found["not_examined"]:
        problems.append(
            f"{', '.join(found['not_examined'])} could not be examined, and may have the data of a member. Run this "
            "without --limit. If the host is reachable by SSH, make sudo work there, or switch it off."
        )
    if found["alive"]:
        problems.append(
            f"{', '.join(found['alive'])} can be reached and has the data of a member. A majority may still exist, and it "
            "has all writes. Start the servers, put the hosts back into the group vault, and run "
            "egi.secrets.operate.unseal. If a host cannot be repaired, switch it off, and run this again."
        )
    return Findings(problems, returned={"down": found["down"]})
