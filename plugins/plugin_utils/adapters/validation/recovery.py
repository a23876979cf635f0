"""Checks the data of the nodes for a restore, or for a recovery of the quorum."""

from pathlib import Path
from secrets import token_hex

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.node import members, version
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import recovery_guard
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.service_status import backup_reports
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import connect_to
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import observe_nodes
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import faulty_releases
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.view import HostVars
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import restore_plan, survivors


def check_old_members(task: Operation) -> Findings:
    """Check that no node has data from before the last recovery of the quorum."""
    states, ca_file = task.node_states(None), task.optional_variable("vault_cluster_ca_file")
    with_data = {name: state for name, state in states.items() if state and state.get("has_raft_data")}
    stopped = [name for name, state in with_data.items() if not state.get("running")]
    sealed = any(members.Member.from_node_state(name, state).sealed for name, state in with_data.items())
    if not ((stopped or sealed) and ca_file) or all(states.values()):
        return Findings(recovery_guard.problems([], states, {}, task.excluded_recoveries()))
    # A member that SSH has not read may be the survivor. Stopped servers count as sealed, because the run starts them.
    timeout = values.number(task.optional_variable("vault_cluster_request_timeout") or 5)
    apis = connect_to(task.nodes(None), str(Path(ca_file).expanduser()), timeout)
    roles = {node.name: node.role for node in observe_nodes(apis)} | dict.fromkeys(stopped, "sealed")
    return Findings(recovery_guard.problems(apis, states, roles, task.excluded_recoveries()))


def check_restore(task: Operation) -> Findings:
    """Return the phase with which a restore begins. Raise SecretsError if a node has other data."""
    backup, first_node = task.variable("__recovery_backup"), task.variable("__recovery_first_node")
    states = {host["inventory_hostname"]: host["vault_server_state"] for host in task.hosts()}
    phase = restore_plan.next_phase(states, first_node, restore_plan.checksum_of(Path(backup).expanduser()))
    restore_id = token_hex(32) if phase is restore_plan.Phase.LOAD else states[first_node]["restore"]["id"]
    return Findings(returned={"phase": phase.value, "restore_id": restore_id})


def check_survivors(task: Operation) -> Findings:
    """Compare the data of the surviving nodes with the backups. Raise SecretsError if a backup has later data."""
    indexes = {host["inventory_hostname"]: host["vault_server_state"]["raft_index"] for host in task.hosts()}
    reports = backup_reports(task.variables["hostvars"].values())
    unread = survivors.unread_warning([*_unreadable_hosts(task, survivors.newest_time(reports)), *_absent_hosts(task)])
    restored = max(host.get("__backup_restored", 0) for host in task.hosts(task.variables["groups"]["all"]))
    compared = survivors.compare_with_backups(indexes, reports, restored, accepted=_accepts_data_loss(task))
    return Findings(warnings=[unread, compared] if unread else [compared])


def check_newest_backup(task: Operation) -> Findings:
    """Return the `host` and the `name` of the newest verified backup. Raise SecretsError if there is none."""
    reports = backup_reports(task.variables["hostvars"].values())
    host, name = survivors.newest_backup(reports, [*_unreadable_hosts(task, 0), *_absent_hosts(task)])
    return Findings(returned={"host": host, "name": name})


def check_selected_backup(task: Operation) -> Findings:
    """Compare the backup to restore with those on the hosts. Raise SecretsError if a host has, or may have, a newer one."""
    taken = task.variable("__recovery_opened")["timestamp"]
    # In the last phase, users already work with the restored data.
    in_use = task.variable("__recovery_plan")["phase"] == restore_plan.Phase.FINISH.value
    reports, unreadable = backup_reports(task.variables["hostvars"].values()), _unreadable_hosts(task, taken)
    compared = survivors.check_selected_backup(taken, reports, unreadable, accepted=in_use or _accepts_data_loss(task))
    return Findings(warnings=list(filter(None, [survivors.unread_warning(_absent_hosts(task)), compared])))


def check_release(task: Operation) -> Findings:
    """Check that the inventory's release can read the data of the backup."""
    written, release = task.variable("__recovery_opened")["version"], task.variable("vault_version")
    oldest = faulty_releases.usable_release(written, task.variable("vault_product"))
    if version.numbers(release) >= version.numbers(oldest):
        return Findings()
    return Findings(
        [
            f"The backup is of version {written}, and vault_version is {release}, which is older. "
            f"Set vault_version to {oldest} or newer, and run this again. Nothing was changed."
        ]
    )


def _accepts_data_loss(task: Operation) -> bool:
    return values.boolean(task.optional_variable("accept_data_loss") or False)


def _answers(host: HostVars) -> bool:
    """Return whether SSH has logged in to a host in this run, even if the host then hung or could not write a file."""
    contact = host.get("reachability_contact")
    return bool(contact and (contact.get("broken") or not contact.get("unreachable")))


def _absent_hosts(task: Operation) -> list[str]:
    """Return the hosts of the group backup that are down, or that --limit excludes."""
    return [name for name in task.variables["groups"].get("backup", []) if not _answers(task.variables["hostvars"][name])]


def _unreadable_hosts(task: Operation, after: float) -> dict[str, str]:
    """Return host → why it may have backups from after this time that cannot be read. Needs list-backups.yml."""
    groups = task.variables["groups"]
    hosts = [host for host in task.hosts([*groups["vault"], *groups.get("backup", [])]) if _answers(host)]
    reports = backup_reports(hosts)
    found = {}
    for host in hosts:
        name = host["inventory_hostname"]
        found[name] = survivors.unreadable_backups(after, reports.get(name), host.get("__recovery_backup_files", {}))
    return {name: why for name, why in found.items() if why}
