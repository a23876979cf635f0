"""Print the next step of the first key ceremony, and which operator must run it."""

from typing import Any, ClassVar

from ansible.plugins.action import ActionBase

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import specs, terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import next_step


class ActionModule(ActionBase):
    """Print the next step of the first key ceremony, and who must take it."""

    OPTIONS: ClassVar[specs.Spec] = {
        "nodes": {"type": "list", "elements": "dict", "required": True},  # From the result of `unseal`.
        "root_token": {"type": "dict", "required": True},  # From the result of `initialise`.
    }
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Print the next step of the first key ceremony, and which operator must run it."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        _, options = self.validate_argument_spec(self.OPTIONS)
        token = options["root_token"]
        message = next_step.message(options["nodes"], token["operator"] if token["state"] == "valid" else "")
        terminal.say(message)
        return result | {"changed": False, "msg": message}
