"""Read where the generic names point."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.settings import parse
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.migration_step import MigrationStep
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import pointing


class Options(BaseOptions):
    names: pointing.DeclaredNames


class ActionModule(MigrationStep[Options]):
    """Queries the DNS servers of the generic names from the controller."""

    @override
    def step(self, options: Options) -> dict[str, Any]:
        settings = options.names["settings"]
        return {"changed": False, "addresses": pointing.addresses(parse(settings).names if settings else ())}
