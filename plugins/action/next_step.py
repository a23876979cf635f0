"""Print the result of a deployment or an unseal, and the next step of the first key ceremony."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.view import View
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import next_step


class Options(BaseOptions):
    after_unseal: list[dict[str, Any]]  # The nodes in the result of `unseal`.
    root_holder: str  # The operator who has the first root token. Empty if it is revoked.
    root_revoked: bool  # This run has revoked it.
    complete: bool  # Say that the unseal is complete.


class ActionModule(Operation[Options]):
    """Reads the view of the role vault_cluster. Contacts no host, and changes nothing."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        view: View = self.variable("__vault_cluster_view")
        lines = []
        if options.complete:
            lines.append(next_step.unsealed_message(self.variable("ansible_play_hosts"), view["absent"]))
        if view["active"]:
            (active,) = self.hosts([view["active"]])
            missed = active["vault_cluster_member"].get("missed_rotation", [])
            lines.append(next_step.restart_message(missed, except_for=[*view["absent"], active["vault_node_id"]]))
        if options.root_holder:
            lines.append(next_step.root_token_message(options.root_holder))
        if (options.root_holder or options.root_revoked) and not self.check_mode:
            lines.append(next_step.message(options.after_unseal, options.root_holder))
        text = "\n".join(filter(None, lines))
        terminal.conclude(text)
        return {"changed": False, "msg": text}
