"""Validate the key ceremony settings. This works before any node is running."""

import datetime
from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.node import pem
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import PathStr, option
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    AutoUnsealOptions,
    CeremonyOptions,
    ClusterOptions,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import observe_nodes
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle, node_holders, preflight


class Options(ClusterOptions, CeremonyOptions, AutoUnsealOptions):
    bundle_file: PathStr = option(variable="vault_cluster_bundle_file")
    offline: bool = False  # Whether the cluster may exist although no node responds, as in the review of a pull request.
    key_min_days: float = option(variable="vault_cluster_key_min_days", default=90.0)


class ActionModule(Operation[Options]):
    """Check the settings of the key ceremony before a node runs.

    Checks the operators, their PGP keys, the threshold, the CA file and the location of the unseal bundle. It changes
    nothing. A key that expires soon is accepted if the cluster already exists, which means that the controller has its
    unseal bundle or a node is initialised. A new cluster must survive the loss of one operator's PGP key, unless the
    inventory sets `vault_cluster_threshold`.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        required = {
            "vault_cluster_name": options.cluster_name,
            "vault_cluster_ca_file": options.ca_file,
            "vault_cluster_bundle_file": options.bundle_file,
        }
        empty = [f"{variable} is empty. Set it in the inventory." for variable, value in required.items() if not value]
        if empty:
            return {"failed": True, "msg": "\n".join(empty)}
        pem.certificates_in(options.ca_file, "vault_cluster_ca_file")
        bundle_file = Path(options.bundle_file)
        has_bundle = bundle.read(bundle_file) is not None
        if not has_bundle:
            bundle.check_directory(bundle_file)

        operators = options.share_holders()
        failures = preflight.check_shares(operators, options.threshold)
        if options.auto_unseal:
            failures += node_holders.check_settings(options.threshold, risk_accepted=options.risk_accepted)
        _, only_if_new, wrong = preflight.check_keys(operators, options.key_min_days, datetime.datetime.now(datetime.UTC))
        failures += wrong
        if options.root_token_operator not in [operator.name for operator in operators]:
            only_if_new.append(
                f"vault_cluster_root_token_operator is {options.root_token_operator!r}, who is not in "
                "vault_cluster_operators. Set it to one of the share-holders."
            )
        # The variables of a host lack the role's defaults.
        if not (options.offline or "vault_cluster_threshold" in self.hosts(options.members)[0]):
            only_if_new += preflight.check_spare_share(operators, options.threshold)
        # These problems are fatal only for a new cluster. An expired PGP key must not block maintenance of an existing one,
        # and the preflight action already warns about it.
        if only_if_new and not has_bundle and not any(n.initialized for n in observe_nodes(options.connect())):
            failures += only_if_new
        return {"failed": True, "msg": "\n".join(failures)} if failures else {"changed": False}
