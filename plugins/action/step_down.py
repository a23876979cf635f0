"""Make the active node step down."""

from dataclasses import asdict
from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.rolling_nodes import host_facts
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, LoginOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import leadership


class Options(ClusterOptions, LoginOptions):
    node: str


class ActionModule(Operation[Options]):
    """The manual names this action, so plugins/modules/step_down.py documents it."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        apis = options.connect()
        leader, _ = active_node(apis)
        name = leader.node.name
        if name != options.node or self.check_mode:
            return {"changed": name == options.node, "leader": name, "attempts": 0, "seconds": 0.0}
        with session.as_operator(options.login, leader) as server:
            done = leadership.step_down(server, apis, name, host_facts(self.hosts(options.members)))
        return {"changed": done.attempts > 0, **asdict(done)}
