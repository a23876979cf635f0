"""Checks that this host's server can change to the options, ports, paths and CA of the inventory."""

from urllib.parse import urlsplit

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.node import ports
from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import tls_rotation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import server_options
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import settings as server_settings
from ansible_collections.egi.secrets.plugins.plugin_utils.tls import rotation


def check_options(task: Operation) -> Findings:
    """Check the site's own server options, and return them as HCL."""
    names = (server_options.TOP_LEVEL, server_options.LISTENER)
    options = {name: task.variable(name) if name in task.variables else None for name in names}
    if problems := [problem for name, value in options.items() for problem in server_options.problems(name, value)]:
        return Findings([*problems, "No server was changed."])
    return Findings(returned={"hcl": {name: server_options.as_hcl(value) for name, value in options.items()}})


def check_ports(task: Operation) -> Findings:
    """Check that no other process uses a port of the server."""
    # A server that cannot bind its cluster port can still become active, but no other node can then vote.
    state = task.variable("vault_server_state")
    taken = [f"{port} by {process}" for port, process in ports.taken(state["ports"], state["process"]).items()]
    if not taken:
        return Findings()
    problem = (
        f"Other processes on {task.variable('inventory_hostname')} use ports of the server: {', '.join(taken)}. Stop "
        "them, or change vault_api_port, vault_cluster_port or vault_server_extra_ports. No server was changed."
    )
    return Findings([problem])


def check_settings(task: Operation) -> Findings:
    """Check the options and the ports, and then the paths, ports and audit devices against the running server."""
    if (options := check_options(task)).problems:
        return options
    if (taken := check_ports(task)).problems:
        return taken
    hosts = task.hosts()
    wanted = server_settings.Wanted(
        name=task.variable("vault_node_id"),
        api_port=values.integer(task.variable("vault_api_port")),
        raft_address=urlsplit(task.variable("vault_cluster_address")).netloc,
        data_dir=task.variable("vault_server_data_dir"),
        log_dir=task.variable("vault_server_log_dir"),
        audit_devices=task.variable("vault_server_audit_devices"),
        audit_in_configuration=product_named(task.variable("vault_product")).audit_in_configuration,
    )
    states = {host["vault_node_id"]: host.get("vault_server_state") or {} for host in hosts}
    states.setdefault(wanted.name, task.variables["vault_server_state"])
    if problems := server_settings.problems(wanted, states):
        return Findings([*problems, "No server was changed."])
    warnings, returned = list(server_settings.warnings(wanted, states)), dict(options.returned)
    if not values.boolean(task.variable("vault_server_members_changing")):
        declared = {host["vault_node_id"]: host["vault_peer_addresses"] for host in hosts}
        if kept := server_settings.addresses_to_keep(wanted.name, states, declared):
            returned["kept_addresses"] = kept
            warnings.append(
                f"The cluster port stays open to {', '.join(kept)}. No host of the group vault has this address, but a "
                f"member of Raft may still use it. See {server_settings.RUNBOOK}#ip-address."
            )
    return Findings(warnings=warnings, returned=returned)


def check_ca(task: Operation) -> Findings:
    """Check that this host would not get a certificate from a CA that clients do not trust yet."""
    (host,) = task.hosts([task.variable("inventory_hostname")])
    nodes, in_run = {each["inventory_hostname"]: each for each in task.hosts()}, task.variable("ansible_play_hosts")
    down = [name for name, each in nodes.items() if name not in in_run or task.is_lost(name, each)]
    if down and tls_rotation.removes_valid_ca(host):
        return Findings([rotation.ca_change_refusal(down), "No CA file was changed."])
    if host["vault_server_tls_checked"]["certificate"] is None:
        return Findings(tls_rotation.self_renewal_ca_problems(host))
    if not tls_rotation.skips_steps(host, host["vault_server_tls_checked"]["certificate"]):
        return Findings()
    problem = (
        f"The certificate of {host['inventory_hostname']} in the inventory is from another CA than the one that it "
        "serves, and clients do not trust both CAs yet. Put both into vault_server_tls_ca_file, and run "
        "egi.secrets.operate.rotate_tls (docs/runbooks/rotate-tls.md)."
    )
    return Findings([problem])
