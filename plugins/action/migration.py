"""Backward compatibility for the old `migration` module, whose steps are now separate actions. See docs/upgrading.md."""

from __future__ import annotations

import importlib
from typing import Any

from ansible_collections.egi.secrets.plugins.plugin_utils import old_names
from ansible_collections.egi.secrets.plugins.plugin_utils.migration_step import MigrationStep

ACTION_BY_STEP = {
    "survey": "survey_old_service",
    "check_old": "check_old_service",
    "check_old_active": "check_old_service",
    "take_snapshot": "snapshot_old_service",
    "check_old_unchanged": "check_old_service",
    "check_keys": "check_old_keys",
    "convert": "replace_old_keys",
    "unseal": "unseal_copy",
    "submit_shares": "submit_new_shares",
    "prove": "prove_copy",
    "check_no_writes": "check_no_writes",
    "read_names": "read_names",
    "read_old_access": "read_old_access",
    "close_old_access": "close_old_access",
}


class ActionModule(MigrationStep):
    """See plugins/modules/migration.py."""

    _requires_connection = True

    def step(self, options: dict[str, Any]) -> dict[str, Any]:
        """Run the action that replaces the requested `step`."""
        step, on_node = options["step"], options["on_node"] or {}
        self.warn(old_names.warning(f"the module migration with the step {step}", f"egi.secrets.{ACTION_BY_STEP[step]}"))
        translated = {
            "operators": [{"shares": 1} | each for each in options["operators"] or ()],
            "node_snapshot": on_node.get("snapshot"),
            "node_bundle": on_node.get("bundle"),
            "socket": on_node.get("socket"),
            "target": None if step in ("check_old_active", "check_old_unchanged") else options["target"],
            "unchanged_since": options["snapshot"] if step == "check_old_unchanged" else None,
            "unread_nodes": [],
        }
        for checking, option in (("check_old", "target"), ("check_old_unchanged", "snapshot")):
            if step == checking and options[option] is None:  # without it, check_old_service would silently skip the check
                return {"failed": True, "msg": f"The step {step} needs the option {option}."}
        plugin = importlib.import_module(f"ansible_collections.egi.secrets.plugins.action.{ACTION_BY_STEP[step]}")
        operation: MigrationStep = plugin.ActionModule(
            self._task, self._connection, self._play_context, self._loader, self._templar, self._shared_loader_obj
        )
        operation.variables = self.variables
        return operation.step(options | translated)
