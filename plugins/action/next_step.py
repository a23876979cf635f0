"""Print the next step of the first key ceremony, and which operator must run it."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.task_arguments import Action
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import next_step


class Options(BaseOptions):
    nodes: list[dict[str, Any]]  # From the result of `unseal`.
    root_token: dict[str, Any]  # From the result of `initialise`.


class ActionModule(Action[Options]):
    """Print the next step of the first key ceremony, and who must take it."""

    _requires_connection = False

    @override
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        options = self.read_options()
        token = options.root_token
        message = next_step.message(options.nodes, token["operator"] if token["state"] == "valid" else "")
        terminal.say(message)
        return result | {"changed": False, "msg": message}
