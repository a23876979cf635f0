"""Submit the operator's key shares to sealed nodes."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.client.api import Api, in_parallel
from ansible_collections.egi.secrets.plugins.module_utils.client.nodes import observe_nodes
from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError
from ansible_collections.egi.secrets.plugins.module_utils.keys import other_keys, unseal
from ansible_collections.egi.secrets.plugins.module_utils.node import members, recoveries
from ansible_collections.egi.secrets.plugins.plugin_utils import arguments
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation

_ALLOW_EMPTY = "vault_server_allow_empty_disk"


class ActionModule(Operation):
    """See plugins/modules/unseal.py."""

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Submit the operator's key shares to sealed nodes."""
        apis = arguments.connection(options)
        states = self.node_states(options["members"])
        roles = {node.name: node.role for node in observe_nodes(apis)} if any(states.values()) else {}
        if problems := self._recovery_problems(apis, states, roles):
            raise CeremonyError(" ".join([*problems, "No share was sent."]))
        bundle = arguments.bundle(options, self.variables, check_mode=self.check_mode or options["use_bundle"])
        outcome = unseal.run(
            apis,
            bundle,
            options["gnupg_homes"],
            timeouts=unseal.Timeouts(options["join_timeout"], options["unseal_timeout"], options["leader_timeout"]),
            check_mode=self.check_mode,
            ignore_clocks=options["ignore_clocks"],
            damaged={name: state["damage"] for name, state in states.items() if state and state.get("damage")},
            sealed_themselves=[name for name, state in states.items() if state and state.get("sealed_itself")],
            other_sets=other_keys.on_controller(Path(options["bundle_file"]).expanduser(), bundle),
            selected=options["selected"],
            must_not_join=self._join_objections(options, states, roles),
        )
        before = {node.before.name: node.before.brief() for node in outcome.nodes}
        after = {node.state.name: node.state.brief() for node in outcome.nodes}
        result = {
            "changed": outcome.changed,
            "nodes": [node.result() for node in outcome.nodes],
            "active": outcome.active,
            "accepted_by": [node.state.name for node in outcome.nodes if node.has_accepted(bundle)],
            "blocked": [node.state.name for node in outcome.nodes if node.blocked],
            "messages": outcome.messages,
            "diff": arguments.diff(before, after, "seal state"),
        }
        if outcome.failures:
            messages = "\n".join([*outcome.failures, *outcome.messages])
            return {**result, "failed": True, "msg": messages, "failures": outcome.failures}
        return result

    def _recovery_problems(self, apis: list[Api], states: dict[str, Any], roles: dict[str, str]) -> list[str]:
        known = dict(states)
        for name, record in self.excluded_recoveries().items():
            if name in roles and not states[name]:
                known[name] = {"recovery": record, "has_raft_data": roles[name] in ("active", "standby", "sealed")}
        # A joining node also reports that it is sealed, but has no data yet.
        unread = [api for api in apis if roles.get(api.node.name) == "sealed" and not states.get(api.node.name)]
        for api, joining in zip(unread, in_parallel(unread, Api.is_joining), strict=True):
            if joining is True:
                known[api.node.name] = {"has_raft_data": False}
        return recoveries.problems(known, roles)

    def _join_objections(self, options: dict[str, Any], states: dict[str, Any], roles: dict[str, str]) -> dict[str, str]:
        # The task's own variable includes those of its play, which the variables of the hosts lack.
        if not roles or (_ALLOW_EMPTY in self.variables and values.boolean(self.variable(_ALLOW_EMPTY))):
            return {}
        hosts = self.hosts(options["members"])
        new = [
            *options["new_members"],
            *(host["vault_node_id"] for host in hosts if values.boolean(host.get(_ALLOW_EMPTY, False))),
        ]
        objections = members.join_objections(
            [members.Member.from_node_state(name, state) for name, state in states.items()],
            {name: (state or {}).get("has_raft_data") for name, state in states.items()},
            [name for name, role in roles.items() if role == "uninitialised"],
        )
        return {name: why for name, why in objections.items() if name not in new}
