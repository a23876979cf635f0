"""Read where the generic names point."""

from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import parse
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import migration_step, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import pointing


class ActionModule(migration_step.MigrationStep):
    """Queries the DNS servers of the generic names from the controller."""

    OPTIONS: ClassVar[specs.Spec] = {
        "names": {"type": "dict", "required": True},  # The checkers' `settings`.
    }

    def step(self, options: dict[str, Any]) -> dict[str, Any]:
        """Read where the generic names point."""
        settings = options["names"]["settings"]
        return {"changed": False, "addresses": pointing.addresses(parse(settings).names if settings else ())}
