"""Run a module whose options are all given in a single variable."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.task_arguments import Action


class Options(BaseOptions):
    module: str  # Its full name. It must not have an action plugin.
    options: dict[str, Any]  # Its options. They must not contain secrets.


class ActionModule(Action[Options]):
    """Run a module with options from one variable.

    With its default settings, Ansible warns of each task whose arguments are one template. The result is that of the module.
    """

    @override
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        args = self.read_options()
        return result | dict(self._execute_module(args.module, args.options, task_vars=task_vars))
