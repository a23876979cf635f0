"""Asks the nodes' APIs for what SSH could not tell about a recovery of the quorum. See module_utils/node/recoveries.py."""

from collections.abc import Mapping

from ansible_collections.egi.secrets.plugins.module_utils.node import recoveries
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api, in_parallel


def problems(apis: list[Api], states: recoveries.States, roles: Mapping[str, str], excluded: Mapping[str, str]) -> list[str]:
    """Return a message if nodes have data from before the last recovery.

    Args:
        apis: the members.
        states: node → result of the module node_state; None if this run has not read it.
        roles: node → the role that its API reports. Empty if the APIs were not asked.
        excluded: node → text of its recovery record, for the members that --limit excludes.
    """
    known = dict(states)
    for name, record in excluded.items():
        if name in states and not states[name]:
            known[name] = {"recovery": record, "has_raft_data": roles.get(name) in ("active", "standby", "sealed")}
    # A joining node also reports that it is sealed, but has no data yet.
    unread = [api for api in apis if roles.get(api.node.name) == "sealed" and not states.get(api.node.name)]
    for api, joining in zip(unread, in_parallel(unread, Api.is_joining), strict=True):
        if joining is True:
            known[api.node.name] = {"has_raft_data": False}
    return recoveries.problems(known, roles)
