"""Initialise a cluster with PGP-encrypted shares, or compare the copies of its unseal bundle."""

from __future__ import annotations

from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.errors import BundleNotWrittenError
from ansible_collections.egi.secrets.plugins.module_utils.keys import initialise, node_holders, root_token
from ansible_collections.egi.secrets.plugins.plugin_utils import arguments
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation


class ActionModule(Operation):
    """See plugins/modules/initialise.py."""

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Initialise a cluster with PGP-encrypted shares, or compare the copies of its unseal bundle."""
        members = [str(host["vault_node_id"]) for host in self.hosts()] if options["auto_unseal"] else []
        plan = initialise.Plan(
            options["cluster_name"],
            arguments.operators(options),
            options["threshold"],
            options["root_token_operator"],
            node_holders.declared(members),
        )
        try:
            outcome = initialise.run(
                arguments.connection(options),
                plan,
                options["bundle_file"],
                options["node_bundles"],
                check_mode=self.check_mode,
                hosts={node: state or {} for node, state in self.node_states(options["members"]).items()},
                for_unseal=options["for_unseal"],
            )
        except BundleNotWrittenError as error:
            return {"failed": True, "msg": str(error), "bundle": error.content}
        for warning in outcome.warnings if options["in_rekey"] else [*outcome.differences, *outcome.warnings]:
            self.warn(warning)
        bundle = outcome.bundle
        return {
            "changed": outcome.changed,
            "bundle": bundle.render() if bundle else "",
            "bundle_id": bundle.bundle_id if bundle else "",
            "root_token": root_token.state(bundle) if bundle else {"state": "none"},
            "initialised": outcome.initialised,
            "archives": outcome.archives,
            "messages": outcome.messages,
            "diff": arguments.diff(outcome.before, outcome.after, options["bundle_file"]),
        }
