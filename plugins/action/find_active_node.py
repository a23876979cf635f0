"""Ask the nodes' APIs which node is active."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import NoLeaderError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node


class ActionModule(Operation[ClusterOptions]):
    """Ask the nodes' APIs which node is active.

    It needs neither SSH nor a login. If a majority of the nodes is unsealed, it waits for the end of an election.
    """

    @override
    def operate(self, options: ClusterOptions) -> dict[str, Any]:
        try:
            leader, _ = active_node(options.connect(), patience=0.0)
        except NoLeaderError:
            return {"changed": False, "active": ""}
        return {"changed": False, "active": leader.node.name}
