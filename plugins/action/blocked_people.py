"""List the blocked users."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, LoginOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.users import blocks


class Options(ClusterOptions, LoginOptions):
    pass


class ActionModule(Operation[Options]):
    """The manual names this action, so plugins/modules/blocked_people.py documents it."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        leader, _ = active_node(options.connect(), patience=0)
        try:
            with session.as_operator(options.login, leader) as server:
                subjects, case_sensitive = blocks.blocked_subjects(server), blocks.is_case_sensitive(server)
                return {"changed": False, "subjects": subjects, "case_sensitive": case_sensitive}
        except SecretsError as error:
            return {"failed": True, "msg": str(error), "active": True}
