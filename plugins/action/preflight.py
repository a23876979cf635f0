"""Check nodes, clocks, threshold and the operators' PGP keys."""

from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.module_utils.node import damage
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import arguments, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import preflight


class ActionModule(Operation):
    """Check nodes, clocks, threshold and the operators' PGP keys.

    Reports everything that would make an initialisation fail, all at once. Changes nothing. Once the cluster is initialised,
    problems with a node, a clock or a key are warnings, so that the other nodes can still be unsealed.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.CLUSTER,
        **specs.OPERATORS,
        "key_min_days": {"type": "float", "default": 90.0},
        "max_clock_offset": {"type": "float", "default": 1.0},  # Seconds that the clocks of two members may differ.
    }

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Check nodes, clocks, threshold and the operators' PGP keys."""
        states = self.node_states(options["members"])
        report = preflight.run(
            arguments.connection(options),
            arguments.operators(options),
            options["threshold"],
            key_min_days=options["key_min_days"],
            max_clock_offset=options["max_clock_offset"],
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
        return result
