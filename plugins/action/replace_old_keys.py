"""Unseal the restored copy of the old Vault with its old keys, and rekey it to PGP-encrypted shares."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import migration_step
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.migration_step import MigrationStep, NewClusterOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import CeremonyOptions, ProductOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import adoption, new_keys
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import audit


class Options(NewClusterOptions, CeremonyOptions, ProductOptions):
    node_snapshot: str  # Path of the restored snapshot on that node.
    socket: str  # Path of the server's socket on that node.
    target: dict[str, Any]  # The new service: `version`, `objects`, `subjects`, `issuer` …
    audit: list[dict[str, Any]] = []  # Audit devices to enable through the API.


class ActionModule(MigrationStep[Options]):
    """Unseal a restored copy with the old keys, and replace them by PGP shares.

    It also revokes the old root tokens, and prepares the old roles, policies and groups for `egi.secrets.site`. Delegate it
    to the first new node, which it contacts over SSH. In check mode, it only checks the operators' PGP keys, and returns no
    results.
    """

    _requires_connection = True

    @override
    def step(self, options: Options) -> dict[str, Any]:
        plan, target = options.plan(), migration_step.target(options.product, options.target)
        keys = new_keys.request(plan, target.product, options.gnupg_homes)
        if self.check_mode:
            return {"changed": True}
        paths = {"snapshot": options.node_snapshot, "socket": options.socket}
        converted = self.call_key_holder({"do": "convert", **paths, **keys})
        bundle = new_keys.bundle_of(plan, converted)
        with options.root_login(bundle) as server:
            audit.enable(server, options.audit, check_mode=False)
            adoption.adopt(server, target, converted["tokens"])
        message = f"{converted['revoked']} old root tokens are revoked. {len(converted['tokens'])} other tokens are valid."
        return {"changed": True, "bundle": bundle.render(), "message": message}
