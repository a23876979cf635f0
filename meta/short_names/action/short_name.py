"""Runs a module by the short name that it had in the release 3a9f7d2. Each name is a link to this file."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ansible_collections.egi.secrets.plugins.plugin_utils import old_names


class ActionModule(ActionBase):
    """Passes the task to the collection, where meta/runtime.yml has the new name."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the task."""
        del tmp
        loaders, task = self._shared_loader_obj, self._task.copy()
        old = task.action.rpartition(".")[2]
        task.action = f"egi.secrets.{old}"
        new = loaders.module_loader.find_plugin_with_context(task.action).resolved_fqcn
        Display().warning(old_names.warning(f"the module {old}", str(new)))
        action = loaders.action_loader.get(
            new if loaders.action_loader.has_plugin(new) else "ansible.builtin.normal",
            task=task,
            connection=self._connection,
            play_context=self._play_context,
            loader=self._loader,
            templar=self._templar,
            shared_loader_obj=loaders,
        )
        result: dict[str, Any] = action.run(task_vars=task_vars)
        return result
