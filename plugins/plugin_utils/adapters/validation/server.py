"""Checks that this host's server can use its data, and can change to the settings, release and CA of the inventory."""

from urllib.parse import urlsplit

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.node import ports
from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import server_options
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import settings as server_settings
lazy from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import tls_rotation
lazy from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation import cluster
lazy from ansible_collections.egi.secrets.plugins.plugin_utils.tls import rotation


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
    if not task.variable("__vault_server_decided")["write_tls"]:
        return Findings()
    (host,) = task.hosts([task.variable("inventory_hostname")])
    nodes, in_run = {node["inventory_hostname"]: node for node in task.hosts()}, task.variable("ansible_play_hosts")
    down = [name for name, node in nodes.items() if name not in in_run or task.is_lost(name, node)]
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


def check_certificate(task: Operation) -> Findings:
    """Warn if the inventory has a certificate that only rotate_tls installs."""
    deferred = task.variable("__vault_server_decided")["defer_certificate"]
    if not deferred or task.variables["vault_server_state"]["tls"]["served"] is None:
        return Findings()
    warning = (
        f"{task.variable('inventory_hostname')} serves a different certificate from the one in the inventory. To install "
        "the new one, run egi.secrets.operate.rotate_tls."
    )
    return Findings(warnings=[warning])


def check_tested_certificate(task: Operation) -> Findings:
    """Check that a restart loads no untested certificate, which the rollback of a restart would not restore."""
    deferred = task.variable("__vault_server_decided")["defer_certificate"]
    if not deferred or not task.variables["vault_server_state"]["reload_pending"]:
        return Findings()
    problem = (
        f"The certificate on the disk of {task.variable('inventory_hostname')} is not the one that it serves, and was not "
        "tested. Run egi.secrets.operate.rotate_tls first. No server was restarted."
    )
    return Findings([problem])


def check_build(task: Operation) -> Findings:
    """Check that the running binary is not another build of vault_version. Needs the state with the binary's checksum."""
    # Otherwise the next start would run an untested build, and the old build would be lost.
    if not task.variable("__vault_server_decided")["runs_binary"]:
        return Findings()
    installed, wanted = (
        task.variables["vault_server_state"]["binary"]["sha256"],
        task.variable("vault_server_release")["sha256"],
    )
    if installed == wanted:
        return Findings()
    cause = (
        f"{task.variable('inventory_hostname')} runs {task.variable('__vault_server_binary')} with sha256 {installed}, but "
        f"vault_server_source '{task.variable('vault_server_source')}' has another build of "
        f"{task.variable('vault_version')}, with sha256 {wanted}. {task.variable('__vault_server_source_advice')}"
    )
    remedy = (
        "To install another build, change vault_version too, so that it can be rolled back. If the file on the disk is "
        "damaged, remove it and run this playbook again. No binary was replaced."
    )
    return Findings([f"{cause.strip()} {remedy}"])


def check_new_host(task: Operation) -> Findings:
    """Check that a new host, or one that has lost its release, can start with vault_version."""
    if not task.variable("__vault_server_decided")["new_host"]:
        return Findings()
    # The versions of all members are needed, and a later run does not repeat this check once a release is installed.
    is_bare = task.variables["vault_server_state"]["versions"]["current"] is None
    if is_bare and "ansible_limit" in task.variables and (problems := _limit_problems(task)):
        return Findings(problems)
    restoring = task.optional_variable("__vault_server_restoring")  # a faulty release must not stop a restore
    problems = list((cluster.check_versions if restoring else cluster.check_join)(task).problems)
    return Findings([*problems, "Nothing was changed."] if problems else [])


def check_empty_disk(task: Operation) -> Findings:
    """Check that this node is not a member of Raft with an empty disk, which would vote without its log."""
    node = task.variable("vault_node_id")
    if _allows_empty_disk(task) or node not in task.variable("__vault_server_raft_members")["without_data"]:
        return Findings(_limit_problems(task))
    problem = (
        f"{node} is a member of Raft, but {task.variable('vault_server_data_dir')} has no Raft data. Check that its "
        "filesystem is mounted. It must not vote again without its data. If that is lost, remove it and add it as a new "
        f"member: run egi.secrets.operate.replace_site -e remove={node}"
    )
    return Findings(check_data(task).problems or [problem])


def check_data(task: Operation) -> Findings:
    """Check that the server can use its data. A server that only fails to start passes: this run may repair the cause."""
    damage = task.variables["vault_server_state"]["damage"]
    return check_no_damage(task) if damage and damage["kind"] == "damaged" else Findings()


def check_no_damage(task: Operation) -> Findings:
    """Check that the server can use its data, and neither crashes nor fails to start."""
    if not (damage := task.variables["vault_server_state"]["damage"]):
        return Findings()
    host = task.variable("inventory_hostname")
    return Findings([f"The server on {host} {damage['why']}. Follow docs/runbooks/damaged-node.md."], stops=True)


def check_started(task: Operation) -> Findings:
    """Check the start of the server. Prefer the server's own reason for a failure to that of systemd."""
    if (failure := task.variable("__vault_server_started").get("msg")) is None:
        return check_data(task)
    return Findings(check_no_damage(task).problems or [failure])


def _allows_empty_disk(task: Operation) -> bool:
    return values.boolean(task.variable("vault_server_allow_empty_disk"))


def _limit_problems(task: Operation) -> list[str]:
    """Refuse an empty disk in a run that may lack the active node."""
    has_all_members = len(task.variables["ansible_play_hosts_all"]) == len(task.variables["groups"]["vault"])
    if has_all_members or task.variables["vault_server_state"]["has_raft_data"] is not False or _allows_empty_disk(task):
        return []
    problem = (
        f"The disk of {task.variable('vault_node_id')} is empty, and only the active node knows whether it is a member of "
        "Raft. Run this playbook again without --limit."
    )
    return [problem]
