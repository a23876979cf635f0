"""Find the policies that can bypass a team's approval."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    ClusterOptions,
    LoginOptions,
    ProductOptions,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.teams import declaration, upkeep


class Options(ClusterOptions, LoginOptions, ProductOptions):
    teams: object  # The variable `team_secrets_teams`. `declaration.read` validates it.


class ActionModule(Operation[Options]):
    """Reads all policies on the server, and returns `bypasses`: a message for each such policy. Changes nothing."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        teams = declaration.read(options.teams)
        declaration.refuse_server_without_approvals(teams, options.product, version="")
        leader, _ = active_node(options.connect())
        with session.as_operator(options.login, leader) as server:
            return {"changed": False, "bypasses": upkeep.bypasses(server, teams)}
