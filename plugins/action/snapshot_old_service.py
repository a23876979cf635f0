"""Write a snapshot of an old Vault to the controller."""

from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.migration_step import MigrationStep, OldClusterOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import PathStr
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import old_service


class Options(OldClusterOptions):
    snapshot: PathStr  # The old service's snapshot on the controller.


class ActionModule(MigrationStep[Options]):
    """Writes the snapshot without audit devices and rate limits."""

    @override
    def step(self, options: Options) -> dict[str, Any]:
        with options.old_login() as server:
            if not self.check_mode:
                old_service.take_snapshot(server, Path(options.snapshot))
        return {"changed": True}
