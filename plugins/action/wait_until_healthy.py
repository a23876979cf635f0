"""Wait until the cluster is healthy enough to restart the next node."""

import time
from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import option
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.rolling_nodes import host_facts
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, LoginOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import health as gate


class Options(ClusterOptions, LoginOptions):
    versions: dict[str, str] = {}
    voter_timeout: float = option(variable="vault_cluster_voter_timeout", default=300)
    tolerance: int = option(variable="vault_cluster_tolerance", default=1)
    absent: list[str] = []
    restart: str = ""


class ActionModule(Operation[Options]):
    """The manual names this action, so plugins/modules/wait_until_healthy.py documents it."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        began = time.monotonic()
        apis = options.connect()
        health = gate.wait_until_healthy(
            options.login,
            apis,
            options.versions,
            options.voter_timeout,
            tolerance=options.tolerance,
            absent=options.absent,
            restart=options.restart,
            hosts=host_facts(self.hosts(options.members)),
        )
        waited = round(time.monotonic() - began, 2)
        if health.problems:
            message = f"The cluster is not healthy after {waited:g} s: {' '.join(health.problems)}"
            return {"failed": True, "msg": message, "problems": health.problems, "waited": waited}
        return {"changed": False, "leader": health.leader, "waited": waited}
