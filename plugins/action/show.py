"""Print text that has several lines."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import masking, terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.task_arguments import Action


class Options(BaseOptions):
    msg: object  # A text or a list of lines.
    # Lines of `msg` that a reader approves. If Ansible would mask a part of them, the task fails, and prints nothing.
    needed: list[str] = []
    remedy: str = ""  # Another way to read `needed`, for that failure.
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
        if any(map(masking.hides, options.needed)):
            problem = "Nothing is shown, because Ansible would hide names that you must see."
            return result | {"failed": True, "msg": f"{problem} {masking.CAUSES} {options.remedy}".strip()}
        message = options.msg
        text = terminal.as_text(message)
        if text and not self._task.no_log:
            (terminal.conclude if options.last else terminal.say)(text)
        return result | {"changed": False, "msg": message}
