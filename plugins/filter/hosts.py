"""Filters for host variables and host reports. Keep imports light: every task that uses a filter loads this file."""

from collections import ChainMap
from collections.abc import Callable, Iterable
from typing import Any, cast

from ansible_collections.egi.secrets.plugins.module_utils import products, values
from ansible_collections.egi.secrets.plugins.module_utils.node import members, recoveries
from ansible_collections.egi.secrets.plugins.module_utils.node.members import Member
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.host_results import failure_of
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import decisions
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.view import HostVars

DOCUMENTATION = """
name: hosts
short_description: Internal. Evaluate the variables and reports of hosts
description:
  - Internal to this collection. It can change in any release.
"""


_PARTS = {
    "state": "vault_server_state",
    "checker": "endpoint_failover_status",
    "updates": "rolling_restart_updates",
    "backups": "backup_status",
}


def raft_members(hosts: Iterable[HostVars]) -> dict[str, list[str]]:
    """Return the Raft members that are missing from the inventory (`unlisted`) or have no data on disk (`without_data`).

    Args:
        hosts: variables of all hosts in the group vault. Those that were reached have vault_server_state.
    """
    nodes = {host["vault_node_id"]: host for host in hosts}
    states = {name: host.get("vault_server_state") or {} for name, host in nodes.items()}
    found = [Member.from_node_state(name, state) for name, state in states.items()]
    reached = [member for member in found if states[member.name]]
    may_be_active = [member for member in found if states[member.name].get("running", True)]
    addresses = {name: host["vault_api_address"] for name, host in nodes.items()}
    empty = [name for name, state in states.items() if state.get("has_raft_data") is False]
    return {
        "unlisted": members.unlisted_members(may_be_active, addresses),
        "without_data": members.members_without_data(reached, empty),
    }


def disks_of_members(hosts: Iterable[HostVars]) -> list[dict[str, Any]]:
    """Return for each host whether its disk has Raft data (None if unreachable), and any damage that was detected.

    Args:
        hosts: variables of the hosts, with vault_server_state.
    """
    states = {host["vault_node_id"]: host.get("vault_server_state") or {} for host in hosts}
    return [
        {"name": node, "has_data": state.get("has_raft_data")} | ({"damage": state["damage"]} if state.get("damage") else {})
        for node, state in states.items()
    ]


def newest_recovery(hosts: Iterable[HostVars]) -> str:
    """Return the record of the most recent recover_quorum run on any of the hosts; empty if there is none."""
    return recoveries.newest((host.get("vault_server_state") or {}).get("recovery", "") for host in hosts)


def root_records(hosts: Iterable[HostVars]) -> list[str]:
    """Return the records that generate_root has stored on the hosts, as read by read-member-state.yml."""
    texts = [str((host.get("vault_cluster_member", {}).get("root") or {}).get("record") or "") for host in hosts]
    return [text for text in texts if text]


def first_candidate(hosts: Iterable[HostVars]) -> str:
    """Return the inventory name of the node that is a candidate for the most generic names. The first node wins a tie."""

    def excluded_count(host: HostVars) -> int:
        names = host.get("endpoint_failover_names") or ()
        return sum(host["site_name"] not in each["candidates"] for each in names if each.get("candidates"))

    return str(min(hosts, key=excluded_count)["inventory_hostname"])


def has_active_node(hosts: Iterable[HostVars]) -> bool:
    """Return whether a node is active, by the results of read-report.yml or of read-member-state.yml."""
    states = (with_report(host).get("vault_cluster_member") for host in hosts)
    return any(Member.from_node_state("", state).active for state in states)


def with_report(host: HostVars) -> HostVars:
    """Return a host's variables, with the sections of vault_server_report added as separate variables.

    For example, the section `state` becomes vault_server_state.
    """
    report = host.get("vault_server_report")
    if not report:
        return host
    parts, found = report.get("parts", {}), {"vault_server_report": report, "vault_server_state_result": report}
    found |= {name: parts[part] for part, name in _PARTS.items() if part in parts}
    if "state" in parts:
        found["vault_cluster_member"] = {**parts["member"], "server": parts["state"]["server"]}
    found["vault_server_firewall_error"] = report.get("firewall_error")
    if error := parts.get("member", {}).get("error") if parts else failure_of(report):
        found["vault_cluster_read_error"] = error
    return ChainMap(found, cast("dict[str, Any]", host))


def tls_listeners(hosts: Iterable[HostVars]) -> list[dict[str, object]]:
    """Return the option `listeners` of the module tls_listeners, with the names that each certificate must have."""
    return [
        {
            "node": host["inventory_hostname"],
            "address": host["vault_connect_address"] or host["vault_node_fqdn"],
            "port": port,
            "names": [host["vault_node_fqdn"], *host["vault_generic_names"]],
        }
        for host in hosts
        for port in values.api_ports(host["vault_api_port"], host.get("vault_server_extra_ports", []))
    ]


class FilterModule:
    """Filters for hosts."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {
            "cluster_is_sealed": decisions.cluster_is_sealed,
            "disks_of_members": disks_of_members,
            "doubtful_members": decisions.doubtful_members,
            "first_candidate": first_candidate,
            "has_active_node": has_active_node,
            "newest_recovery": newest_recovery,
            "node_decisions": decisions.node_decisions,
            "product_profile": products.product_profile,
            "raft_members": raft_members,
            "root_records": root_records,
            "tls_listeners": tls_listeners,
        }
