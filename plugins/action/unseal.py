"""Submit the operator's key shares to sealed nodes."""

from __future__ import annotations

from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.client.api import Api
from ansible_collections.egi.secrets.plugins.module_utils.client.nodes import observe_nodes
from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError
from ansible_collections.egi.secrets.plugins.module_utils.keys import unseal
from ansible_collections.egi.secrets.plugins.module_utils.node import recoveries
from ansible_collections.egi.secrets.plugins.plugin_utils import arguments
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation


class ActionModule(Operation):
    """See plugins/modules/unseal.py."""

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Submit the operator's key shares to sealed nodes."""
        apis = arguments.connection(options)
        states = {host["vault_node_id"]: host.get("vault_server_state") for host in self.hosts(options["members"])}
        _refuse_a_second_cluster(apis, states)
        outcome = unseal.run(
            apis,
            arguments.bundle(options, check_mode=self.check_mode),
            options["gnupg_homes"],
            timeouts=unseal.Timeouts(options["join_timeout"], options["unseal_timeout"], options["leader_timeout"]),
            check_mode=self.check_mode,
            ignore_clocks=options["ignore_clocks"],
            damaged={name: state["damage"] for name, state in states.items() if state and state.get("damage")},
            sealed_themselves=[name for name, state in states.items() if state and state.get("sealed_itself")],
        )
        before = {node.before.name: node.before.brief() for node in outcome.nodes}
        after = {node.state.name: node.state.brief() for node in outcome.nodes}
        result = {
            "changed": outcome.changed,
            "nodes": [node.result() for node in outcome.nodes],
            "active": outcome.active,
            "blocked": [node.state.name for node in outcome.nodes if node.blocked],
            "messages": outcome.messages,
            "diff": arguments.diff(before, after, "seal state"),
        }
        if outcome.failures:
            messages = "\n".join([*outcome.failures, *outcome.messages])
            return {**result, "failed": True, "msg": messages, "failures": outcome.failures}
        return result


def _refuse_a_second_cluster(apis: list[Api], states: dict[str, Any]) -> None:
    if not any(states.values()):
        return
    if problems := recoveries.problems(states, {node.name: node.role for node in observe_nodes(apis)}):
        raise CeremonyError(" ".join([*problems, "No share was sent."]))
