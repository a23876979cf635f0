"""Run a module that has a secret in its options."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import pipelining
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.task_arguments import SecretAction


class Options(BaseOptions):
    # Fully qualified name of a module that works without an action plugin, which excludes `copy` and `template`.
    module: str
    options: dict[str, Any]


class ActionModule(SecretAction[Options]):
    """Run a module that has a secret in its options.

    Turns pipelining on for this task, so that Ansible writes the options to no file. Fails before anything is sent if that
    is not possible. The module does not log its options in the host's journal. To also hide its result, set `no_log` for the
    task. The result, check mode and diff are those of the module. To write a secret to a file use `host_files`. Passes check
    mode to `module`, which may not support it.
    """

    @override
    def act(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        args = self.read_options()
        pipelining.require(self._connection)
        variables = task_vars | pipelining.NO_JOURNAL
        return dict(self._execute_module(args.module, dict(args.options), task_vars=variables))
