"""Write a snapshot of an old Vault to the controller."""

from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import migration_step, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import (
    old_service,
)


class ActionModule(migration_step.MigrationStep):
    """Writes the snapshot without audit devices and rate limits."""

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.OLD_CLUSTER,
        "snapshot": {"type": "path", "required": True},  # The old service's snapshot on the controller.
    }

    def step(self, options: dict[str, Any]) -> dict[str, Any]:
        """Write a snapshot of an old Vault to the controller."""
        with migration_step.old_login(options) as server:
            if not self.check_mode:
                old_service.take_snapshot(server, Path(options["snapshot"]))
        return {"changed": True}
