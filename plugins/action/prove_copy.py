"""Verify that the restored copy of the old Vault has every secret, and wait until all nodes are voters."""

from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.products import OPENBAO, product_named
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import migration_step
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.migration_step import MigrationStep, NewClusterOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import PathStr
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ProductOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import new_keys, records, rehearsal


class Options(NewClusterOptions, ProductOptions):
    bundle: str  # Content of the new unseal bundle.
    snapshot: PathStr  # The old service's snapshot on the controller.
    read_all: bool = False  # Read each secret, and report those that cannot be written again.
    rehearsed: bool = False  # A rehearsal has read each secret.


class ActionModule(MigrationStep[Options]):
    """Verify that the migrated copy has every secret, and wait until all nodes are voters.

    It uses the root token in `bundle`, and no other login.
    """

    @override
    def step(self, options: Options) -> dict[str, Any]:
        with options.root_login(migration_step.new_bundle(options.bundle)) as server:
            snapshot, members = Path(options.snapshot), options.connect()
            message = records.prove(server, snapshot, members, read_all=options.read_all, rehearsed=options.rehearsed)
            if options.read_all and product_named(options.product) == OPENBAO:
                message = "\n".join([message, *rehearsal.unwritable_secrets(server, snapshot)])
            new_keys.wait_for_voters(server, len(options.nodes))
        return {"changed": False, "message": message}
