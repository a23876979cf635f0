"""Read where the generic names point."""

from __future__ import annotations

from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.failover import pointing
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import parse
from ansible_collections.egi.secrets.plugins.plugin_utils import migration_step


class ActionModule(migration_step.MigrationStep):
    """See plugins/modules/read_names.py."""

    def step(self, options: dict[str, Any]) -> dict[str, Any]:
        """Read where the generic names point."""
        settings = options["names"]["settings"]
        return {"changed": False, "addresses": pointing.addresses(parse(settings).names if settings else ())}
