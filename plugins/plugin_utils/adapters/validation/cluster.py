"""Checks the state of the cluster before and after a change."""

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.node import members
from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.rolling_nodes import rolling_nodes
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import unknown_leader_message
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import faulty_releases, rolling


def check_versions(task: Operation) -> Findings:
    """Check that the hosts of the play can change to vault_version."""
    nodes = rolling_nodes(task.hosts(task.variable("ansible_play_hosts")))
    return Findings(rolling.version_problems(product_named(task.variable("vault_product")), nodes))


def check_join(task: Operation) -> Findings:
    """Check the versions, and that no new host would be the first member that runs a faulty release."""
    problems, wanted = list(check_versions(task).problems), str(task.variable("vault_version"))
    states = [host["vault_server_state"] for host in task.hosts(task.variable("ansible_play_hosts"))]
    has_new_host = any(not state["has_raft_data"] or state["versions"]["current"] is None for state in states)
    if has_new_host and task.optional_variable(faulty_releases.OVERRIDE) != wanted:
        problems += rolling.join_problems(
            product_named(task.variable("vault_product")), wanted, rolling.releases_in_use(task.hosts())
        )
    return Findings(problems)


def check_restart(task: Operation) -> Findings:
    """Check the versions, and the free disk space."""
    min_free = values.number(task.variable("rolling_restart_min_free"))
    return Findings([*check_versions(task).problems, *rolling.disk_problems(rolling_nodes(task.hosts()), min_free)])


def check_voters(task: Operation) -> Findings:
    """Check that the hosts of the play form one cluster, in which all members are healthy voters."""
    reached = task.hosts(task.variable("ansible_play_hosts"))
    found = [members.Member.from_node_state(host["vault_node_id"], host.get("vault_cluster_member")) for host in reached]
    hosts = task.hosts(task.variable("vault_cluster_hosts"))
    # These tasks have asked the API of every member, including those without SSH and those that --limit excludes.
    asked = [task.variables.get(result, {}) for result in ("vault_cluster_preflight", "vault_cluster_unseal")]
    roles = {node["name"]: node["role"] for result in asked for node in result.get("nodes", [])}
    unknown = members.unknown_leaders(found, [host["vault_api_address"] for host in hosts])
    if unknown and "active" not in roles.values():
        return Findings([unknown_leader_message(unknown)])
    unsealed = [name for name, role in roles.items() if role in ("active", "standby")]
    return Findings(members.member_problems(found, sorted(host["vault_node_id"] for host in hosts), unsealed))


def check_listed_members(task: Operation) -> Findings:
    """Check that the firewalls would block no running member. Needs the variables of the role vault_server."""
    if not (unlisted := task.variable("__vault_server_raft_members")["unlisted"]):
        return Findings()
    problem = (
        f"Live members of Raft that are not in the group vault: {', '.join(unlisted)}. The firewalls of the other nodes "
        "would block them. If another operator has replaced a site, get the current inventory (git pull). Otherwise add "
        "them to the inventory again, or remove them from Raft with egi.secrets.operate.replace_site."
    )
    return Findings([problem])


def check_tls_files(task: Operation) -> Findings:
    """Return the problems that the action tls_files has found. Some playbooks run it on only a part of their hosts."""
    results = [host.get("vault_server_tls_checked", {}) for host in task.hosts(task.variable("ansible_play_hosts"))]
    return Findings([problem for result in results for problem in result.get("problems", [])])


def check_installed_binaries(task: Operation) -> Findings:
    """Check that each binary that was asked for its version has reported vault_version."""
    problems = []
    for host in task.hosts(task.variable("ansible_play_hosts")):
        result, wanted = host.get("__vault_server_binary_version", {}), task.variable("vault_version")
        if "stdout" in result and f"v{wanted}" not in result["stdout"].replace(",", " ").split():
            problems.append(
                f"{result['cmd'][0]} on {host['inventory_hostname']} reports the version '{result['stdout']}', but "
                f"vault_version is '{wanted}'. Correct vault_version, or the release that vault_server_source selects."
            )
    return Findings(problems)
