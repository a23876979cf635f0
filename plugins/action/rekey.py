"""Replace the key shares of a cluster, one step at a time."""

from __future__ import annotations

from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.keys import node_holders, rekey, root_token
from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.plugin_utils import arguments
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation


class ActionModule(Operation):
    """See plugins/modules/rekey.py."""

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Run the operation."""
        hosts = self.hosts() if options["auto_unseal"] else []
        public = {str(host["vault_node_id"]): str(host.get("auto_unseal_public_key", "")) for host in hosts}
        public = {name: public[name] for name in node_holders.declared(public)}
        unmade = self.check_mode and not all(public.values())  # check mode creates no key
        request = rekey.Request(
            arguments.operators(options),
            options["threshold"],
            options["key_min_days"],
            options["bundle_file"],
            options["gnupg_homes"],
            options["anew"],
            node_holders.load({} if unmade else public, options["threshold"], risk_accepted=options["risk_accepted"]),
        )
        product, apis = product_named(options["product"]), arguments.connection(options)
        outcome = rekey.run(options, product, apis, request, options["step"], check_mode=self.check_mode)
        if unmade:
            outcome.changed, outcome.messages = True, ["The nodes would get keys, and new shares would be made."]
        return {
            "changed": outcome.changed,
            "bundle": outcome.bundle.render(),
            "bundle_id": outcome.bundle.bundle_id,
            "retired": outcome.retired.render() if outcome.retired else "",
            "root_token": root_token.state(outcome.bundle),
            "messages": outcome.messages,
            "diff": arguments.diff(outcome.before.summary(), outcome.bundle.summary(), options["bundle_file"]),
        }
