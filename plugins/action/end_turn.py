"""Stop a rolling restart after a rollback, or say who must continue it."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import rolling


class Options(BaseOptions):
    playbook: str  # The playbook that continues the restart.


class ActionModule(Operation[Options]):
    """Reads the result of `unseal`, and the reason of a rollback, which earlier tasks have registered. Changes nothing."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        unseal = self.variable("rolling_restart_unseal")
        sealed, advice = [node["name"] for node in unseal["nodes"] if node["sealed"]], " ".join(unseal["messages"])
        rollbacks = {host["site_name"]: why for host in self.hosts() if (why := host.get("vault_server_rolled_back"))}
        if rollbacks:
            return {"failed": True, "msg": rolling.rollback_message(rollbacks, advice if sealed else "", options.playbook)}
        if sealed:
            terminal.conclude(rolling.next_operator_message(sealed, advice, options.playbook))
        return {"changed": False, "needs_shares": bool(sealed)}
