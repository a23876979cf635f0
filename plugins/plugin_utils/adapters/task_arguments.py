"""Keeps the arguments of a task, which can contain secrets, away from Ansible's callbacks."""

from abc import abstractmethod
from typing import Any

from ansible.plugins.action import ActionBase


class SecretAction(ActionBase):
    """An action that removes its arguments from the task when it ends.

    Ansible sends the task to the callbacks together with its result. With `display_args_to_stdout`, the default callback
    prints the arguments in the title, and writes them to `log_path`. `no_log` would also hide errors and diffs.
    """

    @abstractmethod
    def act(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Do the work of `run`, and return the result of the task."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Call `act` with the task's arguments in place."""
        # `until` runs a new action with the same task. Ansible does not send this attribute.
        self._task.args = vars(self._task).setdefault("egi_secrets_arguments", self._task.args)
        try:
            return dict(super().run(tmp, task_vars)) | self.act(task_vars or {})
        finally:
            self._task.args = {}
