"""Check that enough old unseal keys were submitted."""

from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.module_utils.errors import MigrationError
from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import migration_step, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import (
    new_keys,
)


class ActionModule(migration_step.MigrationStep):
    """Check that enough unseal keys of the old Vault were submitted.

    It also checks that this operator can decrypt the new root token. Delegate it to the first new node, which it contacts
    over SSH.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.OPERATORS,
        **specs.PRODUCT,
        **specs.GNUPG,
        "cluster_name": {"type": "str", "required": True},
        "root_token_operator": {"type": "str", "required": True},
    }
    _requires_connection = True

    def step(self, options: dict[str, Any]) -> dict[str, Any]:
        """Check that enough old unseal keys were submitted."""
        new_keys.request(migration_step.plan(options), product_named(options["product"]), options["gnupg_homes"])
        state = self.call_key_holder({"do": "status"})
        if state["given"] < state["threshold"]:
            raise MigrationError(
                f"{state['given']} of {state['threshold']} old unseal keys were submitted. Each holder must run "
                f"`sudo secrets-migration key` on {self._task.delegate_to}. Nothing was changed."
            )
        return {"changed": False}
