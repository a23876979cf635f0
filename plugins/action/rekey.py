"""Replace the key shares of a cluster, one step at a time."""

from __future__ import annotations

from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.keys import rekey, root_token
from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.plugin_utils import arguments
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation


class ActionModule(Operation):
    """See plugins/modules/rekey.py."""

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Run the operation."""
        request = rekey.Request(
            arguments.operators(options),
            options["threshold"],
            options["key_min_days"],
            options["bundle_file"],
            options["gnupg_homes"],
            options["anew"],
        )
        product, apis = product_named(options["product"]), arguments.connection(options)
        outcome = rekey.run(options, product, apis, request, options["step"], check_mode=self.check_mode)
        return {
            "changed": outcome.changed,
            "bundle": outcome.bundle.render(),
            "bundle_id": outcome.bundle.bundle_id,
            "retired": outcome.retired.render() if outcome.retired else "",
            "root_token": root_token.state(outcome.bundle),
            "messages": outcome.messages,
            "diff": arguments.diff(outcome.before.summary(), outcome.bundle.summary(), options["bundle_file"]),
        }
