"""Unseal the restored copy of the old Vault with its old keys, and rekey it to PGP-encrypted shares."""

from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import migration_step, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import (
    adoption,
    new_keys,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import audit


class ActionModule(migration_step.MigrationStep):
    """Unseal a restored copy with the old keys, and replace them by PGP shares.

    It also revokes the old root tokens, and prepares the old roles, policies and groups for `egi.secrets.site`. Delegate it
    to the first new node, which it contacts over SSH. In check mode, it only checks the operators' PGP keys, and returns no
    results.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.CLUSTER,
        **specs.OPERATORS,
        **specs.PRODUCT,
        **specs.GNUPG,
        "node_snapshot": {"type": "str", "required": True},  # Path of the restored snapshot on that node.
        "socket": {"type": "str", "required": True},  # Path of the server's socket on that node.
        "cluster_name": {"type": "str", "required": True},
        "root_token_operator": {"type": "str", "required": True},
        "target": {"type": "dict", "required": True},  # The new service: `version`, `objects`, `subjects`, `issuer` …
        "audit": {"type": "list", "elements": "dict", "default": []},  # Audit devices to enable through the API.
    }
    _requires_connection = True

    def step(self, options: dict[str, Any]) -> dict[str, Any]:
        """Unseal the restored copy of the old Vault with its old keys, and rekey it to PGP-encrypted shares."""
        plan, target = migration_step.plan(options), migration_step.target(options)
        keys = new_keys.request(plan, target.product, options["gnupg_homes"])
        if self.check_mode:
            return {"changed": True}
        paths = {"snapshot": options["node_snapshot"], "socket": options["socket"]}
        converted = self.call_key_holder({"do": "convert", **paths, **keys})
        bundle = new_keys.bundle_of(plan, converted)
        with migration_step.root_login(options, bundle) as server:
            audit.enable(server, options["audit"], check_mode=False)
            adoption.adopt(server, target, converted["tokens"])
        message = f"{converted['revoked']} old root tokens are revoked. {len(converted['tokens'])} other tokens are valid."
        return {"changed": True, "bundle": bundle.render(), "message": message}
