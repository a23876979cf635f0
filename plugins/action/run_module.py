"""Run a module whose options are all given in a single variable."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    """See plugins/modules/run_module.py."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run a module whose options are all given in a single variable."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        _, args = self.validate_argument_spec(
            {"module": {"type": "str", "required": True}, "options": {"type": "dict", "required": True}}
        )
        return result | dict(self._execute_module(args["module"], args["options"], task_vars=task_vars))
