"""Verify that the restored copy of the old Vault has every secret, and wait until all nodes are voters."""

from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.module_utils.products import OPENBAO, product_named
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import arguments, migration_step, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import (
    new_keys,
    records,
    rehearsal,
)


class ActionModule(migration_step.MigrationStep):
    """Verify that the migrated copy has every secret, and wait until all nodes are voters.

    It uses the root token in `bundle`, and no other login.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.CLUSTER,
        **specs.PRODUCT,
        **specs.GNUPG,
        "bundle": {"type": "str", "required": True},  # Content of the new unseal bundle.
        "snapshot": {"type": "path", "required": True},  # The old service's snapshot on the controller.
        "read_all": {"type": "bool", "default": False},  # Read each secret, and report those that cannot be written again.
        "rehearsed": {"type": "bool", "default": False},  # A rehearsal has read each secret.
    }

    def step(self, options: dict[str, Any]) -> dict[str, Any]:
        """Verify that the restored copy of the old Vault has every secret, and wait until all nodes are voters."""
        with migration_step.root_login(options, migration_step.new_bundle(options["bundle"])) as server:
            snapshot, members = Path(options["snapshot"]), arguments.connection(options)
            message = records.prove(server, snapshot, members, read_all=options["read_all"], rehearsed=options["rehearsed"])
            if options["read_all"] and product_named(options["product"]) == OPENBAO:
                message = "\n".join([message, *rehearsal.unwritable_secrets(server, snapshot)])
            new_keys.wait_for_voters(server, len(options["nodes"]))
        return {"changed": False, "message": message}
