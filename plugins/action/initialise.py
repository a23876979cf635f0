"""Initialise a cluster with PGP-encrypted shares, or compare the copies of its unseal bundle."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.errors import BundleNotWrittenError, CeremonyError
from ansible_collections.egi.secrets.plugins.module_utils.keys import initialise, node_holders, retired_keys, root_token
from ansible_collections.egi.secrets.plugins.module_utils.node import retired_bundles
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
                bundle_id=options["bundle_id"],
                accepted_by=options["accepted_by"],
            )
        except BundleNotWrittenError as error:
            return {"failed": True, "msg": str(error), "bundle": error.content}
        if outcome.unproven and options["in_rekey"]:  # a rekey would write the controller's copy to all nodes
            raise CeremonyError("A rekey needs the same keys in all unseal bundles. Run egi.secrets.operate.unseal first.")
        bundle = outcome.bundle
        retired = retired_keys.declared(bundle, plan.operators, self._archived_keys(options)) if bundle else {}
        if options["in_rekey"]:
            retired_keys.refuse_rekey(retired, options["allowed_retired_keys"])
        # The differences advise a rekey, which is wrong for an outdated inventory.
        advice = [] if options["in_rekey"] else list(retired.values()) or outcome.differences
        for warning in (*advice, *outcome.warnings):
            self.warn(warning)
        return {
            "changed": outcome.changed,
            "bundle": bundle.render() if bundle else "",
            "bundle_id": bundle.bundle_id if bundle else "",
            "root_token": root_token.state(bundle) if bundle else {"state": "none"},
            "initialised": outcome.initialised,
            "unproven": outcome.unproven,
            "keep_on_nodes": outcome.keep_on_nodes,
            "archives": outcome.archives,
            "messages": outcome.messages,
            "diff": arguments.diff(outcome.before, outcome.after, options["bundle_file"]),
        }

    def _archived_keys(self, options: dict[str, Any]) -> dict[str, list[str]]:
        """Return the PGP keys of the retired bundles. A controller that is newer than a rekey lacks its retired bundle."""
        found = retired_bundles.fingerprints(Path(options["bundle_file"]).expanduser())
        for host in self.variables["ansible_play_hosts"]:
            found |= self.variables["hostvars"][host].get("vault_cluster_member", {}).get("retired_keys", {})
        return found
