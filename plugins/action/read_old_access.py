"""List the access from the old Vault that is still enabled after the migration."""

import time
from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import arguments, migration_step, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import (
    old_access,
)


class ActionModule(migration_step.MigrationStep):
    """List the logins of the old Vault that still work."""

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.CLUSTER,
        **specs.LOGIN,
        "uses": {"type": "list", "elements": "dict", "default": []},  # Each node's record of when old logins were last used.
        "until": {"type": "str", "required": True},  # The deadline for closing the old access.
    }

    def step(self, options: dict[str, Any]) -> dict[str, Any]:
        """List the access from the old Vault that is still enabled after the migration."""
        with session.as_operator(options, active_node(arguments.connection(options), 0)[0]) as server:
            record = old_access.read(server)
            logins = old_access.logins(server, record, options["uses"])
        notes, problems = [*old_access.status_messages(record, options["uses"], time.time()), *logins], []
        if record == old_access.Record():
            notes = ["No legacy access is enabled. Remove migration_until from the inventory."]
        elif time.time() > migration_step.until(options):
            problems = [f"Legacy access was planned only until {options['until']}. Run {old_access.CLOSE}."]
        else:
            notes.append(f"On {options['until']}, close these with {old_access.CLOSE}.")
        return {"changed": False, "notes": notes, "todo": problems}
