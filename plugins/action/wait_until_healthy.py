"""Wait until the cluster is healthy enough to restart the next node."""

import time
from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import arguments, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.rolling_nodes import host_facts
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import health as gate


class ActionModule(Operation):
    """The manual names this action, so plugins/modules/wait_until_healthy.py documents it."""

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.CLUSTER,
        **specs.LOGIN,
        "versions": {"type": "dict", "default": {}},
        "voter_timeout": {"type": "float", "default": 300},
        "tolerance": {"type": "int", "default": 1},
        "absent": {"type": "list", "elements": "str", "default": []},
        "restart": {"type": "str", "default": ""},
    }

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Wait until the cluster is healthy enough to restart the next node."""
        began = time.monotonic()
        apis = arguments.connection(options)
        health = gate.wait_until_healthy(
            options,
            apis,
            options["versions"],
            options["voter_timeout"],
            tolerance=options["tolerance"],
            absent=options["absent"],
            restart=options["restart"],
            hosts=host_facts(self.hosts(options["members"])),
        )
        waited = round(time.monotonic() - began, 2)
        if health.problems:
            message = f"The cluster is not healthy after {waited:g} s: {' '.join(health.problems)}"
            return {"failed": True, "msg": message, "problems": health.problems, "waited": waited}
        return {"changed": False, "leader": health.leader, "waited": waited}
