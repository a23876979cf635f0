"""Combine what the nodes found in their audit logs."""

from collections.abc import Mapping
from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import specs
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.host_results import failure_of
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.status import audit_answer


class ActionModule(Operation):
    """Reads the result of `audit_log`, which each node has registered as `audit_log`. Contacts no host."""

    OPTIONS: ClassVar[specs.Spec] = {
        "search": {"type": "dict", "required": True},  # The search that `audit_question` returned.
        "lines": {"type": "int", "default": 200},  # Number of entries per page as in the query.
        "people": {"type": "list", "elements": "dict", "default": []},  # `name` and `subject` of each operator.
    }

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Combine what the nodes found in their audit logs."""
        results = {host["vault_node_id"]: _search_result(host) for host in self.hosts()}
        screen = audit_answer.screen(results, options["search"], options["people"], options["lines"])
        return {"changed": False, "screen": screen, "error": audit_answer.error(results)}


def _search_result(host: Mapping[str, Any]) -> Mapping[str, Any]:
    contact = host.get("reachability_contact") or {}
    result = contact if contact.get("unreachable") else host.get("audit_log") or {}
    return {**result, "msg": failure_of(result)} if "msg" in result else result
