"""Submit the new shares, and wait until all nodes with the restored copy of the old Vault are unsealed."""

from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import arguments, migration_step, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import (
    new_keys,
)


class ActionModule(migration_step.MigrationStep):
    """Submit the new shares, and wait until all nodes of the copy are unsealed.

    The other operators run `submit_new_shares` meanwhile. In check mode, it contacts no node, and always reports a change.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.CLUSTER,
        **specs.GNUPG,
        "bundle": {"type": "str", "required": True},  # Content of the new unseal bundle.
        "wait": {"type": "float", "default": 600},  # Seconds to wait for the shares of other operators.
    }

    def step(self, options: dict[str, Any]) -> dict[str, Any]:
        """Submit the new shares, and wait until all nodes with the restored copy of the old Vault are unsealed."""
        bundle = migration_step.new_bundle(options["bundle"])
        if not self.check_mode:
            new_keys.unseal_all(arguments.connection(options), bundle, options["gnupg_homes"], options["wait"])
        return {"changed": True}
