"""List the blocked users."""

from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import arguments, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.users import blocks


class ActionModule(Operation):
    """The manual names this action, so plugins/modules/blocked_people.py documents it."""

    OPTIONS: ClassVar[specs.Spec] = {**specs.CLUSTER, **specs.LOGIN}

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """List the blocked users."""
        leader, _ = active_node(arguments.connection(options), patience=0)
        try:
            with session.as_operator(options, leader) as server:
                subjects, case_sensitive = blocks.blocked_subjects(server), blocks.is_case_sensitive(server)
                return {"changed": False, "subjects": subjects, "case_sensitive": case_sensitive}
        except SecretsError as error:
            return {"failed": True, "msg": str(error), "active": True}
