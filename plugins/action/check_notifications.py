"""Warn if the inventory configures no notifications."""

from typing import Any, override

from ansible.plugins.action import ActionBase

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import notifications, terminal


class ActionModule(ActionBase):
    """Prints the same warnings as the status. It never fails."""

    _requires_connection = False

    @override
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        variables = task_vars or {}
        messages = [f"WARNING: {text}" for text in notifications.warnings(variables["groups"], variables["hostvars"])]
        for message in messages:
            terminal.say(message)
        return result | {"changed": False, "messages": messages}
