"""Initialise a cluster with PGP-encrypted shares, or compare the copies of its unseal bundle."""

from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import BundleNotWrittenError, CeremonyError
from ansible_collections.egi.secrets.plugins.module_utils.node import retired_bundles
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation, diff
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    AutoUnsealOptions,
    CeremonyOptions,
    ClusterOptions,
    KeyOptions,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import initialise, node_holders, retired_keys, root_token


class Options(ClusterOptions, KeyOptions, CeremonyOptions, AutoUnsealOptions):
    node_bundles: dict[str, str] = {}  # Content of each node's copy of the bundle. Empty if the node has none.
    # This run does a rekey, so refuse a retired PGP key, and do not warn that the inventory requires a rekey.
    in_rekey: bool = False
    allowed_retired_keys: list[str] = []  # Fingerprints of the retired PGP keys that the rekey may give shares to.
    # If the keys in `bundle_file` cannot be archived, keep that file and only warn. You must then pass `bundle` to
    # `unseal`, with `use_bundle`.
    for_unseal: bool = False
    # ID of the keys to use, or its beginning. They can be in any copy, or in an archive beside `bundle_file`.
    bundle_id: str = ""
    accepted_by: list[str] = []  # The nodes that have accepted these keys, as `unseal` has returned them.


class ActionModule(Operation[Options]):
    """Initialise a cluster with PGP-encrypted shares, or compare the copies of its unseal bundle.

    If no node is initialised and no copy of an unseal bundle exists, the task initialises the first node. Every share and
    the first root token are encrypted to an operator's PGP key. The bundle is written on the controller before the task
    returns. If the cluster is already initialised, the task compares all copies of the bundle, and replaces a missing or
    older copy on the controller. If the copies have different keys, the nodes with data decide, and the replaced keys are
    archived. The controller's copy gets keys that do not follow from its own by rekeys only after a server has accepted
    them. The nodes' copies keep their keys until then too, unless `bundle_id` and `for_unseal` are set and all nodes are
    sealed. It refuses any action that would lose or mix up keys, and says what to do.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        members = [str(host["vault_node_id"]) for host in self.hosts()] if options.auto_unseal else []
        plan = options.plan(node_holders.declared(members))
        try:
            outcome = initialise.run(
                options.connect(),
                plan,
                options.bundle_file,
                options.node_bundles,
                check_mode=self.check_mode,
                hosts={node: state or {} for node, state in self.node_states(options.members).items()},
                for_unseal=options.for_unseal,
                bundle_id=options.bundle_id,
                accepted_by=options.accepted_by,
            )
        except BundleNotWrittenError as error:
            return {"failed": True, "msg": str(error), "bundle": error.content}
        if outcome.unproven and options.in_rekey:  # a rekey would write the controller's copy to all nodes
            raise CeremonyError("A rekey needs the same keys in all unseal bundles. Run egi.secrets.operate.unseal first.")
        bundle = outcome.bundle
        retired = retired_keys.declared(bundle, plan.operators, self._archived_keys(options)) if bundle else {}
        if options.in_rekey:
            retired_keys.refuse_rekey(retired, options.allowed_retired_keys)
        # The differences advise a rekey, which is wrong for an outdated inventory.
        advice = [] if options.in_rekey else list(retired.values()) or outcome.differences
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
            "diff": diff(outcome.before, outcome.after, options.bundle_file),
        }

    def _archived_keys(self, options: Options) -> dict[str, list[str]]:
        """Return the PGP keys of the retired bundles. A controller that is newer than a rekey lacks its retired bundle."""
        found = retired_bundles.fingerprints(Path(options.bundle_file).expanduser())
        for host in self.variables["ansible_play_hosts"]:
            found |= self.variables["hostvars"][host].get("vault_cluster_member", {}).get("retired_keys", {})
        return found
