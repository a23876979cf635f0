"""Check nodes, clocks, threshold and the operators' PGP keys."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.node import damage
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import option
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, OperatorOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import preflight

_NO_CLUSTER = "None of the nodes is initialised, so there is no cluster yet. Run egi.secrets.site first."


class Options(ClusterOptions, OperatorOptions):
    key_min_days: float = option(variable="vault_cluster_key_min_days", default=90.0)
    # Seconds that the clocks of two members may differ.
    max_clock_offset: float = option(variable="vault_cluster_max_clock_offset", default=1.0)
    require_cluster: bool = False  # Fail if no node is initialised.


class ActionModule(Operation[Options]):
    """Check nodes, clocks, threshold and the operators' PGP keys.

    Reports everything that would make an initialisation fail, all at once. Changes nothing. Once the cluster is initialised,
    problems with a node, a clock or a key are warnings, so that the other nodes can still be unsealed.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        states = self.node_states(options.members)
        report = preflight.run(
            options.connect(),
            options.share_holders(),
            options.threshold,
            key_min_days=options.key_min_days,
            max_clock_offset=options.max_clock_offset,
            damaged=damage.by_node(states),
            hosts=states,
        )
        for warning in report.warnings:
            self.warn(warning)
        result: dict[str, Any] = {
            "changed": False,
            "initialized": report.initialized,
            "nodes": [state.result() for state in report.states],
            "fingerprints": {name: key.fingerprint for name, key in report.keys.items()},
        }
        if report.failures:
            return {**result, "failed": True, "msg": "\n".join(report.failures), "failures": report.failures}
        if options.require_cluster and not report.initialized:
            return {**result, "failed": True, "msg": _NO_CLUSTER}
        return result
