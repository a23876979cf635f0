"""Write a snapshot of an old Vault to the controller."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.migration import (
    old_service,
)
from ansible_collections.egi.secrets.plugins.plugin_utils import migration_step


class ActionModule(migration_step.MigrationStep):
    """See plugins/modules/snapshot_old_service.py."""

    def step(self, options: dict[str, Any]) -> dict[str, Any]:
        """Write a snapshot of an old Vault to the controller."""
        with migration_step.old_login(options) as server:
            if not self.check_mode:
                old_service.take_snapshot(server, Path(options["snapshot"]))
        return {"changed": True}
