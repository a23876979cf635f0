"""Decide which nodes are restarted, and in which order."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.node.checker_reports import freshest
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.rolling_nodes import rolling_nodes
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import rolling
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import generic_names, moves

_NO_DYNDNS = "The inventory has no DynDNS service. A generic name is unavailable while the node that it points to restarts."


class Options(BaseOptions):
    show: bool = False  # Print the plan. In check mode, it is the result of the run.


class ActionModule(Operation[Options]):
    """Reads the state of the nodes and the checkers' reports, which earlier tasks have registered. Changes nothing."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        hosts = self.hosts()
        nodes = rolling_nodes(hosts, freshest(moves.checker_reports(hosts)))
        order, plan = rolling.order(nodes), rolling.plan(nodes)
        if options.show:
            lines = [*plan, _NO_DYNDNS] if order and self._names_stay() else plan
            (terminal.conclude if self.check_mode else terminal.say)("\n".join(lines))
        return {"changed": False, "order": order, "description": plan, "newest": rolling.newest(nodes)}

    def _names_stay(self) -> bool:
        """Return whether there are generic names that no DynDNS service can move."""
        names = self.optional_variable("endpoint_failover_names")
        return bool(names) and not generic_names.movable_names(names, self.optional_variable("endpoint_failover_dyndns_url"))
