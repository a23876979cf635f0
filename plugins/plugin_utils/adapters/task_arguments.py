"""The base classes that read the arguments of a task, and keep secret ones away from Ansible's callbacks."""

from abc import abstractmethod
from types import get_original_bases
from typing import Any, cast, get_args, override

from ansible.plugins.action import ActionBase

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions


class Action[Options: BaseOptions = Any](ActionBase):
    """An action with typed options: `class ActionModule(Action[Options])`. Without the brackets, it has none."""

    @classmethod
    def options_class(cls) -> type[Options]:
        """Return the class that declares the options."""
        (declared,) = get_args(get_original_bases(cls)[0]) or (BaseOptions,)
        return cast("type[Options]", declared)

    def read_options(self) -> Options:
        """Return the options of the task, or raise AnsibleActionFail if Ansible refuses them."""
        declared = self.options_class()
        _, values = self.validate_argument_spec(declared.argument_spec())
        return declared.from_validated(values)


class SecretAction[Options: BaseOptions = Any](Action[Options]):
    """An action that removes its arguments from the task when it ends.

    Ansible sends the task to the callbacks together with its result. With `display_args_to_stdout`, the default callback
    prints the arguments in the title, and writes them to `log_path`. `no_log` would also hide errors and diffs.
    """

    @abstractmethod
    def act(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Do the work of `run`, and return the result of the task."""

    @override
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Call `act` with the task's arguments in place."""
        # `until` runs a new action with the same task. Ansible does not send this attribute.
        self._task.args = vars(self._task).setdefault("egi_secrets_arguments", self._task.args)
        try:
            return dict(super().run(tmp, task_vars)) | self.act(task_vars or {})
        finally:
            self._task.args = {}
