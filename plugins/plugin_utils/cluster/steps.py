"""Which steps the operations on the cluster take, decided from the results that their tasks have collected."""

from collections.abc import Sequence
from typing import TypedDict

from .view import Hold, HostVars, View, field


class RestartDecisions(TypedDict):
    """Decisions of the role rolling_restart."""

    own_holds: list[str]  # the sites that an interrupted run has drained, which this run releases
    other_holds: dict[str, Hold]  # by site name. Each of them forbids a restart
    read_again: bool  # a server was stopped or sealed when its state was read


class AbandonedRestore(TypedDict):
    """What a node does about a restore whose data is no longer on its disk."""

    abandoned: bool  # no unsealed node has that data
    recorded: bool  # a host has already recorded that it is abandoned


class MembershipHosts(TypedDict):
    """The hosts that take part in a change of the members, by inventory name."""

    staying: list[str]  # members that can be reached and have their data. A reinstalled host does not count
    participants: list[str]  # members that can be reached, and the host of the next change


def restart_decisions(view: View, members: Sequence[HostVars], *, holder: str) -> RestartDecisions:
    """Decide which holds stop a rolling restart, and what an interrupted run has left to do.

    Args:
        view: the view of the cluster, with its holds.
        members: variables of the members, with vault_server_state.
        holder: the name under which every rolling restart holds a site.
    """
    sealed = (field(host.get("vault_server_state"), "server", "health", "sealed") for host in members)
    return {
        "own_holds": [site for site, hold in view["held"].items() if hold["by"] == holder],
        "other_holds": {site: hold for site, hold in view["held"].items() if hold["by"] != holder},
        "read_again": any(each is not False for each in sealed),
    }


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
