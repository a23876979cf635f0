"""Submit the operator's key shares to sealed nodes."""

from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError
from ansible_collections.egi.secrets.plugins.module_utils.node import damage, members
from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import declared_operators, recovery_guard
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation, diff
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import option
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    BundleOptions,
    ClusterOptions,
    ProductOptions,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import observe_nodes
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import abandoned_data, other_keys, unseal
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.unseal_waits import Timeouts

_ALLOW_EMPTY = "vault_server_allow_empty_disk"


class Options(ClusterOptions, BundleOptions, ProductOptions):
    use_bundle: bool = False
    selected: bool = False
    new_members: list[str] = []
    ignore_clocks: bool = option(variable="vault_cluster_ignore_clocks", default=False)
    allow_abandoned_data: bool = option(variable="vault_cluster_allow_abandoned_data", default=False)
    join_timeout: float = option(variable="vault_cluster_join_timeout", default=900.0)
    unseal_timeout: float = 120.0
    leader_timeout: float = 300.0


class ActionModule(Operation[Options]):
    """The manual names this action, so plugins/modules/unseal.py documents it."""

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        apis = options.connect()
        states = self.node_states(options.members)
        roles = {node.name: node.role for node in observe_nodes(apis)} if any(states.values()) else {}
        if problems := recovery_guard.problems(apis, states, roles, self.excluded_recoveries()):
            raise CeremonyError(" ".join([*problems, "No share was sent."]))
        if not options.allow_abandoned_data:
            abandoned_data.refuse_election(states, roles, product_named(options.product).unit)
        bundle = options.read_bundle(self.variables, prefer_option=self.check_mode or options.use_bundle)
        outcome = unseal.run(
            apis,
            bundle,
            options.gnupg_homes,
            timeouts=Timeouts(options.join_timeout, options.unseal_timeout, options.leader_timeout),
            check_mode=self.check_mode,
            ignore_clocks=options.ignore_clocks,
            damaged=damage.by_node(states),
            sealed_themselves=[name for name, state in states.items() if state and state.get("sealed_itself")],
            withheld={} if options.allow_abandoned_data else abandoned_data.objections(states, roles),
            other_sets=other_keys.OtherSets.find(bundle, Path(options.bundle_file).expanduser(), self._node_bundles()),
            selected=options.selected,
            declared=declared_operators.by_name(self.optional_variable("vault_cluster_operators"), "name"),
            must_not_join=self._join_objections(options, states, roles),
            hosts=states,
            raft_members=members.raft_member_ids([members.Member.from_node_state(*each) for each in states.items()]),
        )
        before = {node.before.name: node.before.brief() for node in outcome.nodes}
        after = {node.state.name: node.state.brief() for node in outcome.nodes}
        result = {
            "changed": outcome.changed,
            "nodes": [node.result() for node in outcome.nodes],
            "active": outcome.active,
            "accepted_by": [node.state.name for node in outcome.nodes if node.has_accepted(bundle)],
            "blocked": [node.state.name for node in outcome.nodes if node.blocked],
            "to_start": [
                node.state.name for node in outcome.nodes if node.state.waits and outcome.active and not node.refused
            ],
            "messages": outcome.messages,
            "diff": diff(before, after, "seal state"),
        }
        if outcome.failures:
            messages = "\n".join([*outcome.failures, *outcome.messages])
            return {**result, "failed": True, "msg": messages, "failures": outcome.failures}
        return result

    def _node_bundles(self) -> dict[str, str]:
        """Return node → the text of its copy of the unseal bundle, as far as this run has read it."""
        hosts = (self.variables["hostvars"][name] for name in self.variables.get("ansible_play_hosts", ()))
        return {
            host["vault_node_id"]: text for host in hosts if (text := host.get("vault_cluster_member", {}).get("bundle"))
        }

    def _join_objections(self, options: Options, states: dict[str, Any], roles: dict[str, str]) -> dict[str, str]:
        # The task's own variable includes those of its play, which the variables of the hosts lack.
        if not roles or (_ALLOW_EMPTY in self.variables and values.boolean(self.variable(_ALLOW_EMPTY))):
            return {}
        hosts = self.hosts(options.members)
        new = [
            *options.new_members,
            *(host["vault_node_id"] for host in hosts if values.boolean(host.get(_ALLOW_EMPTY, False))),
        ]
        objections = members.join_objections(
            [members.Member.from_node_state(name, state) for name, state in states.items()],
            {name: (state or {}).get("has_raft_data") for name, state in states.items()},
            [name for name, role in roles.items() if role == "uninitialised"],
        )
        return {name: why for name, why in objections.items() if name not in new}
