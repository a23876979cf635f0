"""Converts host variables to the input for planning a rolling restart (plugin_utils/cluster/rolling.py)."""

from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.node.takeover import MISSED_ROTATION
from ansible_collections.egi.secrets.plugins.module_utils.node.updates import HostUpdates
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import rolling
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.standbys import HostFacts
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.view import HostVars
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import moves


def rolling_nodes(hosts: Iterable[HostVars], report: Mapping[str, Any] | None = None) -> list[rolling.Node]:
    """Return a `rolling.Node` for each host, with its running version, desired version and pending restart reasons.

    Args:
        hosts: variables of the hosts, with vault_server_state and, once it is known, rolling_restart_takeover.
        report: report of a checker, which says where the generic names are; None if there are no names.
    """
    nodes = []
    for host in hosts:
        state = host["vault_server_state"]
        server = state["server"] or {}
        takeover, node = host.get("rolling_restart_takeover", {}), host.get("vault_node_id")
        missed = [MISSED_ROTATION] if node in takeover.get("missed_rotation", ()) else []
        repairs = list(takeover.get("repairs", ()))
        nodes.append(
            rolling.Node(
                name=host["inventory_hostname"],
                running=state["versions"]["running"],
                wanted=str(host["vault_version"]),
                pending=(*missed, *state["restart_pending"], *_host_update_reasons(host)),
                active=bool((server.get("leader") or {}).get("is_self")),
                names=tuple(moves.at_site(report, host["site_name"])) if report else (),
                free_space={
                    path: filesystem["free_percent"] for path, filesystem in state["filesystems"].items() if filesystem
                },
                repair=repairs.index(node) if node in repairs else None,
            )
        )
    return nodes


def host_facts(hosts: Iterable[HostVars]) -> list[HostFacts]:
    """Return what the nodes report about themselves, for the hosts whose state this run has read."""
    states = {host["vault_node_id"]: host.get("vault_server_state") for host in hosts}
    return [
        HostFacts(
            name, (state.get("settings") or {}).get("audit", {}), (state.get("server") or {}).get("applied_index") or 0
        )
        for name, state in states.items()
        if state
    ]


def _host_update_reasons(host: HostVars) -> tuple[str, ...]:
    """Return why update_hosts.yml must update and reboot a host. Other playbooks do not look for updates."""
    updates = HostUpdates.from_simulation(host.get("rolling_restart_updates", {}).get("stdout_lines", []))
    packages = f"updates of Debian packages: {updates.packages}"
    return ((packages,) if updates.packages else ()) + (("the last updates need a reboot",) if updates.reboot else ())
