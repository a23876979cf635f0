"""Decide which nodes are restarted, and in which order."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.node.checker_reports import freshest
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.rolling_nodes import rolling_nodes
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import rolling
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import moves


class ActionModule(Operation[BaseOptions]):
    """Reads the state of the nodes and the checkers' reports, which earlier tasks have registered. Changes nothing."""

    @override
    def operate(self, options: BaseOptions) -> dict[str, Any]:
        hosts = self.hosts()
        nodes = rolling_nodes(hosts, freshest(moves.checker_reports(hosts)))
        return {
            "changed": False,
            "order": rolling.order(nodes),
            "description": rolling.plan(nodes),
            "newest": rolling.newest(nodes),
        }
