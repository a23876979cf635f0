"""Which steps the operations on the cluster take, decided from the results that their tasks have collected."""

from collections.abc import Mapping, Sequence
from typing import TypedDict

from .view import HostVars, View, field


class Hold(TypedDict):
    """The maintenance of a site, as the action site_hold returns it."""

    by: str


class RestartDecisions(TypedDict):
    """Decisions of the role rolling_restart."""

    own_holds: list[str]  # the sites that an interrupted run has drained, which this run releases
    resume: bool  # a site is drained, or a server was stopped or sealed when its state was read


class AbandonedRestore(TypedDict):
    """What a node does about a restore whose data is no longer on its disk."""

    abandoned: bool  # no unsealed node has that data
    recorded: bool  # a host has already recorded that it is abandoned


class MembershipHosts(TypedDict):
    """The hosts that take part in a change of the members, by inventory name."""

    staying: list[str]  # members that can be reached and have their data. A reinstalled host does not count
    participants: list[str]  # members that can be reached, and the host of the next change


def restart_decisions(members: Sequence[HostVars], holds: Mapping[str, Hold], *, holder: str) -> RestartDecisions:
    """Decide what an interrupted rolling restart has left to do.

    Args:
        members: variables of the members, with vault_server_state.
        holds: by site name, including sites that have left the inventory.
        holder: the name under which every rolling restart holds a site.
    """
    sites = {host["site_name"] for host in members}
    own_holds = [site for site, hold in holds.items() if site in sites and hold["by"] == holder]
    all_unsealed = all(field(host.get("vault_server_state"), "server", "health", "sealed") is False for host in members)
    return {"own_holds": own_holds, "resume": bool(own_holds) or not all_unsealed}


def abandoned_restore(view: View, hosts: Sequence[HostVars], *, restore_id: str) -> AbandonedRestore:
    """Decide whether a restore is abandoned. It is not if a node has joined with an empty disk and received its data again.

    Args:
        view: the view of the cluster after the unseal.
        hosts: variables of the hosts of the play.
        restore_id: the restore whose data is no longer on this node.
    """
    unsealed = [host for host in hosts if host["vault_node_id"] in view["unsealed"]]
    return {
        "abandoned": all(field(host.get("vault_server_state"), "restore_ids", "of_data") != restore_id for host in unsealed),
        "recorded": any(field(host.get("vault_server_state"), "restore_ids", "abandoned") == restore_id for host in hosts),
    }


def membership_hosts(hosts: Sequence[HostVars], *, peers: Sequence[str], changing: str) -> MembershipHosts:
    """Decide which hosts take part in a change of the members.

    Args:
        hosts: variables of the hosts of the play, with vault_server_state.
        peers: node ids in Raft's configuration.
        changing: node id of the next change.
    """
    members = [host for host in hosts if host["vault_node_id"] in peers]
    return {
        "staying": [host["inventory_hostname"] for host in members if host["vault_server_state"]["has_raft_data"]],
        "participants": [host["inventory_hostname"] for host in hosts if host["vault_node_id"] in (*peers, changing)],
    }
