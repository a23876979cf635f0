"""Submit the new shares, and wait until all nodes with the restored copy of the old Vault are unsealed."""

from __future__ import annotations

from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.migration import (
    new_keys,
)
from ansible_collections.egi.secrets.plugins.plugin_utils import arguments, migration_step


class ActionModule(migration_step.MigrationStep):
    """See plugins/modules/unseal_copy.py."""

    def step(self, options: dict[str, Any]) -> dict[str, Any]:
        """Submit the new shares, and wait until all nodes with the restored copy of the old Vault are unsealed."""
        bundle = migration_step.new_bundle(options["bundle"])
        if not self.check_mode:
            new_keys.unseal_all(arguments.connection(options), bundle, options["gnupg_homes"], options["wait"])
        return {"changed": True}
