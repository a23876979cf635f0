"""Print text that has several lines."""

from typing import Any, ClassVar

from ansible.plugins.action import ActionBase

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import masking, specs, terminal


class ActionModule(ActionBase):
    """Print text that has several lines.

    Prints text with its line breaks. With Ansible's default settings, `ansible.builtin.debug` would print the whole text as
    one line of JSON. Control characters are printed as escape sequences.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        "msg": {"type": "raw", "required": True},  # A text or a list of lines.
        # Lines of `msg` that a reader approves. If Ansible would mask a part of them, the task fails, and prints nothing.
        "needed": {"type": "list", "elements": "str", "default": []},
        "remedy": {"type": "str", "default": ""},  # Another way to read `needed`, for that failure.
    }
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Print text that has several lines."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        _, options = self.validate_argument_spec(self.OPTIONS)
        if any(map(masking.hides, options["needed"])):
            problem = "Nothing is shown, because Ansible would hide names that you must see."
            return result | {"failed": True, "msg": f"{problem} {masking.CAUSES} {options['remedy']}".strip()}
        message = options["msg"]
        text = "\n".join(map(str, message)) if isinstance(message, list) else str(message)
        if text and not self._task.no_log:
            terminal.say(text)
        return result | {"changed": False, "msg": message}
