"""Prints `event: {json}` for each task that starts and for each host that a task has changed."""

import json
from typing import TYPE_CHECKING

from ansible.plugins.callback import CallbackBase

if TYPE_CHECKING:
    from ansible.executor.task_result import CallbackTaskResult
    from ansible.playbook.task import Task

DOCUMENTATION = """
name: task_events
type: aggregate
short_description: prints the progress of a run for the tests
description: Prints a line for each task that starts, and for each host that a task has changed. Prints no values.
requirements: [enabled with ANSIBLE_CALLBACKS_ENABLED]
"""


class CallbackModule(CallbackBase):
    """Prints lines for `killer.TaskEvent`."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "task_events"
    CALLBACK_NEEDS_ENABLED = True

    def _print(self, task: Task, host: str = "") -> None:
        event = {"name": task.get_name(), "module": task.action.rpartition(".")[2], "host": host}
        self._display.display("event: " + json.dumps(event))

    def v2_playbook_on_task_start(self, task: Task, is_conditional: bool) -> None:
        """A task starts."""
        self._print(task)

    def v2_playbook_on_handler_task_start(self, task: Task) -> None:
        """A handler starts."""
        self._print(task)

    def v2_runner_on_ok(self, result: CallbackTaskResult) -> None:
        """The task succeeded on a host."""
        if result.result.get("changed"):
            self._print(result.task, result.host.get_name())
