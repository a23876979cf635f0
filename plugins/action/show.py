"""Print text that has several lines."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase

from ansible_collections.egi.secrets.plugins.plugin_utils import terminal


class ActionModule(ActionBase):
    """See plugins/modules/show.py."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Print text that has several lines."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        _, options = self.validate_argument_spec({"msg": {"type": "raw", "required": True}})
        message = options["msg"]
        text = "\n".join(map(str, message)) if isinstance(message, list) else str(message)
        if text and not self._task.no_log:
            terminal.say(text)
        return result | {"changed": False, "msg": message}
