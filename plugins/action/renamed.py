"""Warn that a playbook uses an old name."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ansible_collections.egi.secrets.plugins.plugin_utils import old_names


class ActionModule(ActionBase):
    """See plugins/modules/renamed.py."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Warn that a playbook uses an old name."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        _, options = self.validate_argument_spec({name: {"type": "str", "required": True} for name in ("old", "new")})
        Display().warning(old_names.warning(options["old"], options["new"]))
        return result | {"changed": False}
