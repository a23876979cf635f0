"""Refuse a rollback to the old Vault that would lose writes of users."""

from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.module_utils.common.file_types import exists
from ansible_collections.egi.secrets.plugins.module_utils.errors import MigrationError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import arguments, migration_step, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import (
    records,
)


class ActionModule(migration_step.MigrationStep):
    """Refuse a rollback to the old Vault that would lose writes of users.

    It uses the root token in `bundle` until that is revoked, and then the operator's login.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.CLUSTER,
        **specs.LOGIN,
        **specs.GNUPG,
        "bundle": {"type": "str", "required": True},  # Content of the new unseal bundle.
        "snapshot": {"type": "path", "required": True},  # The old service's snapshot on the controller.
    }

    def step(self, options: dict[str, Any]) -> dict[str, Any]:
        """Refuse a rollback to the old Vault that would lose writes of users."""
        snapshot = Path(options["snapshot"])
        if not exists(snapshot):
            raise MigrationError(f"{snapshot} is missing. Copy it from the controller that ran the cutover.")
        bundle = migration_step.new_bundle(options["bundle"])
        if bundle.root_token.revoked_at:
            login = session.as_operator(options, active_node(arguments.connection(options))[0])
        else:
            login = migration_step.root_login(options, bundle)
        with login as server:
            changes = records.compare(server, snapshot, arguments.connection(options), all_engines=True).changes
        if changes:
            raise MigrationError(
                f"Users have written to the new service: {changes}. The old service does not have these changes. Engines "
                "such as PKI also write by themselves. To lose the changes, run egi.secrets.migrate.roll_back -e "
                "lose_writes=true."
            )
        return {"changed": False}
