"""Submit the new shares, and wait until all nodes with the restored copy of the old Vault are unsealed."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import migration_step
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.migration_step import MigrationStep
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, GnupgOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import new_keys


class Options(ClusterOptions, GnupgOptions):
    bundle: str  # Content of the new unseal bundle.
    wait: float = 600  # Seconds to wait for the shares of other operators.


class ActionModule(MigrationStep[Options]):
    """Submit the new shares, and wait until all nodes of the copy are unsealed.

    The other operators run `submit_new_shares` meanwhile. In check mode, it contacts no node, and always reports a change.
    """

    @override
    def step(self, options: Options) -> dict[str, Any]:
        bundle = migration_step.new_bundle(options.bundle)
        if not self.check_mode:
            new_keys.unseal_all(options.connect(), bundle, options.gnupg_homes, options.wait)
        return {"changed": True}
