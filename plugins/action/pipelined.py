"""Run a module that has a secret in its options."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase

from ansible_collections.egi.secrets.plugins.plugin_utils import pipelining


class ActionModule(ActionBase):
    """See plugins/modules/pipelined.py."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run a module that has a secret in its options."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        _, args = self.validate_argument_spec(
            {"module": {"type": "str", "required": True}, "options": {"type": "dict", "required": True}}
        )
        pipelining.require(self._connection)
        variables = (task_vars or {}) | pipelining.NO_JOURNAL
        result |= self._execute_module(args["module"], dict(args["options"]), task_vars=variables)
        return result
