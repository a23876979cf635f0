"""Combine what the nodes found in their audit logs."""

from collections.abc import Mapping
from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.host_results import failure_of
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.status import audit_answer
from ansible_collections.egi.secrets.plugins.plugin_utils.users.people import Person


class Options(BaseOptions):
    search: audit_answer.Search  # From the result of `audit_question`.
    lines: int = 200  # Number of entries per page as in the query.
    people: list[Person] = []


class ActionModule(Operation[Options]):
    """Prints what each node has registered as `audit_log`, and fails if a log could not be read. Contacts no host."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        results = {host["vault_node_id"]: _search_result(host) for host in self.hosts()}
        screen = audit_answer.screen(results, options.search, options.people, options.lines)
        terminal.conclude(screen)
        error = audit_answer.error(results)
        return {"changed": False, "screen": screen} | ({"failed": True, "msg": error} if error else {})


def _search_result(host: Mapping[str, Any]) -> Mapping[str, Any]:
    contact = host.get("reachability_contact") or {}
    result = contact if contact.get("unreachable") else host.get("audit_log") or {}
    return {**result, "msg": failure_of(result)} if "msg" in result else result
