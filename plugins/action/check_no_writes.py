"""Refuse a rollback to the old Vault that would lose writes of users."""

from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.common.file_types import exists
from ansible_collections.egi.secrets.plugins.module_utils.errors import MigrationError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import migration_step
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.migration_step import MigrationStep, NewClusterOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import PathStr
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import LoginOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import records


class Options(NewClusterOptions, LoginOptions):
    bundle: str  # Content of the new unseal bundle.
    snapshot: PathStr  # The old service's snapshot on the controller.


class ActionModule(MigrationStep[Options]):
    """Refuse a rollback to the old Vault that would lose writes of users.

    It uses the root token in `bundle` until that is revoked, and then the operator's login.
    """

    @override
    def step(self, options: Options) -> dict[str, Any]:
        snapshot = Path(options.snapshot)
        if not exists(snapshot):
            raise MigrationError(f"{snapshot} is missing. Copy it from the controller that ran the cutover.")
        bundle = migration_step.new_bundle(options.bundle)
        if bundle.root_token.revoked_at:
            login = session.as_operator(options.login, active_node(options.connect())[0])
        else:
            login = options.root_login(bundle)
        with login as server:
            changes = records.compare(server, snapshot, options.connect(), all_engines=True).changes
        if changes:
            raise MigrationError(
                f"Users have written to the new service: {changes}. The old service does not have these changes. Engines "
                "such as PKI also write by themselves. To lose the changes, run egi.secrets.migrate.roll_back -e "
                "lose_writes=true."
            )
        return {"changed": False}
