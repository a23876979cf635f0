"""Compare the service with the inventory."""

from dataclasses import asdict
from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.config_operation import CompareOptions, ConfigOperation
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.configuration import SkipSecrets
from ansible_collections.egi.secrets.plugins.plugin_utils.users import undeclared


class Options(CompareOptions):
    most_entities: int = (
        0  # If the server has more entities than this, their policies are not read. If 0, there is no limit.
    )


class ActionModule(ConfigOperation[Options]):
    """Returns what `configure` would change, and the permissions and blocks outside the inventory. Changes nothing."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        declared = self.read_configuration(options, SkipSecrets.UNREADABLE)
        with options.compared(declared) as (server, outcome):
            found = undeclared.find(server, outcome, options.accepted_grants, options.most_entities)
        not_compared = [*declared.not_compared, *found.not_compared]
        return self.result_of(declared, outcome) | asdict(found) | {"not_compared": not_compared}
