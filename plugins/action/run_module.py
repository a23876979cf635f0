"""Run a module whose options are all given in a single variable."""

from typing import Any, ClassVar

from ansible.plugins.action import ActionBase

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import specs


class ActionModule(ActionBase):
    """Run a module with options from one variable.

    With its default settings, Ansible warns of each task whose arguments are one template. The result is that of the module.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        "module": {"type": "str", "required": True},  # Its full name. It must not have an action plugin.
        "options": {"type": "dict", "required": True},  # Its options. They must not contain secrets.
    }

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run a module whose options are all given in a single variable."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        _, args = self.validate_argument_spec(self.OPTIONS)
        return result | dict(self._execute_module(args["module"], args["options"], task_vars=task_vars))
