"""Decides whether a node can change to the settings of the inventory while it is a member of a cluster.

The changes that are refused here would not make a restart fail: the server starts and is unsealed, and fails only later.
"""

import ipaddress
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import chain
from typing import Any

from ...module_utils.node.members import Member
from ...module_utils.node.settings import Devices, changed_devices, unwritable_devices

RUNBOOK = "docs/runbooks/change-setting.md"
States = Mapping[str, Mapping[str, Any]]  # Raft node id → result of node_state; empty if the host was not reached


@dataclass(frozen=True)
class Wanted:
    """The settings of one node in the inventory.

    Attributes:
        name: its Raft node id.
        api_port: vault_api_port.
        raft_address: `host:port` of vault_cluster_address.
        data_dir: vault_server_data_dir.
        log_dir: vault_server_log_dir.
        audit_devices: vault_server_audit_devices.
        audit_in_configuration: whether the product reads its audit devices from the configuration file.
    """

    name: str
    api_port: int
    raft_address: str
    data_dir: str
    log_dir: str
    audit_devices: Sequence[Mapping[str, Any]]
    audit_in_configuration: bool = True

    @property
    def audit(self) -> Devices:
        """The audit devices as the configuration file has them."""
        return {
            each["name"]: {"type": each["type"], "options": {key: str(value) for key, value in each["options"].items()}}
            for each in self.audit_devices
            if {"name", "type"} <= set(each) and isinstance(each.get("options"), Mapping)  # the role refuses others later
        }


def problems(wanted: Wanted, states: States) -> list[str]:
    """Return a message for each change that is not safe, with the safe procedure."""
    own = states[wanted.name]
    found = list(_node_problems(wanted, own)) if own.get("settings") else []
    drop_ins = (own.get("settings") or {}).get("writable_by_drop_ins", [])
    writable = [wanted.data_dir, wanted.log_dir, *drop_ins]
    # Compare with the active node's audit devices, which are the ones that the cluster stores. If no active node is known,
    # it is enough to be compatible with any running member.
    members = [each for each in states.values() if each.get("settings") and each["running"] and each["has_raft_data"]]
    active = [each for each in members if Member.from_node_state("", each).active]
    audit = [_audit_problem(wanted, writable, each["settings"]) for each in active or members]
    return [*found, f"{audit[0]} See {RUNBOOK}#audit-log."] if audit and all(audit) else found


def warnings(wanted: Wanted, states: States) -> list[str]:
    """Return a warning if the node's host name changes. Raft keeps using the old name, so that name must stay in DNS."""
    own = states[wanted.name]
    stored = (own.get("settings") or {}).get("raft_address", "").rpartition(":")[0]
    if not own.get("has_raft_data") or stored in ("", wanted.raft_address.rpartition(":")[0]):
        return []
    return [
        f"Raft keeps the address with which {wanted.name} joined. Do not remove {stored} from DNS. See "
        f"{RUNBOOK}#cluster-port-name-or-node-id."
    ]


def addresses_to_keep(name: str, states: States, declared: Mapping[str, Sequence[str]]) -> list[str]:
    """Return the addresses that the firewall of a node must still admit, although no member has them in the inventory.

    An address is removed from the firewall only if the active node shows that no voter needs it.

    Args:
        name: Raft node id of the node.
        states: states of all nodes of the inventory.
        declared: their vault_peer_addresses, by Raft node id.
    """
    own = states[name]
    if not own.get("has_raft_data") or not own.get("settings"):
        return []
    dropped = _normalised(own["settings"]["admitted"]) - _normalised(chain(*declared.values()))
    members = [Member.from_node_state(each, state) for each, state in states.items()]
    voters = next((each.autopilot.nodes for each in members if each.active and each.autopilot), {})
    if not voters or not set(voters) <= set(states):
        return sorted(dropped)
    used = {address for state in states.values() for address in state.get("cluster_peers", ())}
    healthy = [voter for voter, is_healthy in voters.items() if is_healthy]
    # An unhealthy voter may have moved, and the connection to its old address stays open until the firewall blocks it.
    # Blocking the old addresses is safe only if all healthy voters already use their addresses from the inventory.
    if len(healthy) < len(voters) and all(used & _normalised(declared.get(voter, ())) for voter in healthy):
        return []
    return sorted(dropped & used)


def _normalised(addresses: Iterable[str]) -> set[str]:
    found = set()
    for address in addresses:
        try:
            found.add(str(ipaddress.ip_address(address)))
        except ValueError:  # skip network ranges that were added to the firewall rules manually; they are not members
            continue
    return found


def _node_problems(wanted: Wanted, state: Mapping[str, Any]) -> Iterator[str]:
    current, name = state["settings"], wanted.name
    if state["running"] and current["other_data_dir"]:
        yield (
            f"vault_server_data_dir is {wanted.data_dir}, but the server on {name} is running with its data in "
            f"{current['other_data_dir']}. Set it back, or stop the server and move its data first. See "
            f"{RUNBOOK}#data-directory."
        )
    if not state["has_raft_data"]:
        return
    stored, port = (address.rpartition(":")[2] for address in (current["raft_address"], wanted.raft_address))
    if stored not in ("", port):
        yield (
            f"vault_cluster_port is {port}, but Raft has stored port {stored} for {name}, which would receive no more data. "
            f"Set it back, or let the node join again as a new member. See {RUNBOOK}#cluster-port-name-or-node-id."
        )
    if state["running"] and current["api_ports"] and wanted.api_port not in current["api_ports"]:
        yield (
            f"vault_api_port is {wanted.api_port}, but the server on {name} does not listen on that port yet, so playbooks "
            f"cannot reach it. Set it back, and add the port to vault_server_extra_ports first. See {RUNBOOK}#api-port."
        )


def _audit_problem(wanted: Wanted, writable: Sequence[str], active: Mapping[str, Any]) -> str:
    """Return why the node's audit devices would fail when it takes over from the active node; empty if they would work."""
    before = [*active["writable"], *active["writable_by_drop_ins"]]
    if not wanted.audit_in_configuration:
        if set(unwritable_devices(wanted.audit, before)) - set(unwritable_devices(wanted.audit, writable)):
            return (
                f"vault_server_log_dir is {wanted.log_dir} on {wanted.name}, but HashiCorp Vault keeps its audit device in "
                "the old directory. Set it back. For more space, mount another filesystem at the old path."
            )
        return ""
    stored, fails = active["audit"], f"{wanted.name} could not become active"
    if changed := changed_devices(stored, wanted.audit):
        return (
            f"{fails}: the cluster has the audit device '{changed[0]}' with {_shown(stored[changed[0]])}, and the inventory "
            f"has it with {_shown(wanted.audit[changed[0]])}. Set vault_server_log_dir and vault_server_audit_devices back, "
            "or give the device a new name on all nodes."
        )
    # Accept audit files outside the writable directories if the active node already uses them, for example through a link.
    other_way = unwritable_devices(stored, before)
    if outside := [name for name in unwritable_devices(wanted.audit, writable) if name not in other_way]:
        return (
            f"{fails} with the audit device '{outside[0]}', because its file is not in vault_server_log_dir "
            f"({wanted.log_dir}). The server cannot write to other directories."
        )
    if stored and not other_way and len(unwritable_devices(stored, writable)) == len(stored):
        return f"{fails}, because it could open none of the cluster's present audit devices. Add a syslog device first."
    return ""


def _shown(device: Mapping[str, Any]) -> str:
    return ", ".join(f"{key}={value}" for key, value in [("type", device["type"]), *sorted(device["options"].items())])
