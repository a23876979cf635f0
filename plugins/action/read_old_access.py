"""List the access from the old Vault that is still enabled after the migration."""

import time
from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import migration_step
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.migration_step import MigrationStep
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, LoginOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import old_access


class Options(ClusterOptions, LoginOptions):
    uses: list[dict[str, Any]] = []  # Each node's record of when old logins were last used.
    until: str  # The deadline for closing the old access.


class ActionModule(MigrationStep[Options]):
    """List the logins of the old Vault that still work."""

    @override
    def step(self, options: Options) -> dict[str, Any]:
        with session.as_operator(options.login, active_node(options.connect(), 0)[0]) as server:
            record = old_access.read(server)
            logins = old_access.logins(server, record, options.uses)
        notes, problems = [*old_access.status_messages(record, options.uses, time.time()), *logins], []
        if record == old_access.Record():
            notes = ["No legacy access is enabled. Remove migration_until from the inventory."]
        elif time.time() > migration_step.until(options.until):
            problems = [f"Legacy access was planned only until {options.until}. Run {old_access.CLOSE}."]
        else:
            notes.append(f"On {options.until}, close these with {old_access.CLOSE}.")
        return {"changed": False, "notes": notes, "todo": problems}
