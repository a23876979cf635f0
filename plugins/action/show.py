"""Print text that has several lines."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.task_arguments import Action


class Options(BaseOptions):
    msg: object  # A text or a list of lines.
    last: bool = False  # Print after Ansible's recap, as the result of the run.


class ActionModule(Action[Options]):
    """Print text that has several lines.

    Prints text with its line breaks. With Ansible's default settings, `ansible.builtin.debug` would print the whole text as
    one line of JSON. Control characters are printed as escape sequences.
    """

    _requires_connection = False

    @override
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        options = self.read_options()
        message = options.msg
        text = terminal.as_text(message)
        if text and not self._task.no_log:
            (terminal.conclude if options.last else terminal.say)(text)
        return result | {"changed": False, "msg": message}
