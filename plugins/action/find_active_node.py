"""Ask the nodes' APIs which node is active."""

from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.module_utils.errors import NoLeaderError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import arguments, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node


class ActionModule(Operation):
    """Ask the nodes' APIs which node is active.

    It needs neither SSH nor a login. If a majority of the nodes is unsealed, it waits for the end of an election.
    """

    OPTIONS: ClassVar[specs.Spec] = {**specs.CLUSTER}

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Ask the nodes' APIs which node is active."""
        try:
            leader, _ = active_node(arguments.connection(options), patience=0.0)
        except NoLeaderError:
            return {"changed": False, "active": ""}
        return {"changed": False, "active": leader.node.name}
