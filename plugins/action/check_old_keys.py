"""Check that enough old unseal keys were submitted."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import MigrationError
from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.migration_step import MigrationStep
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    CeremonyOptions,
    GnupgOptions,
    ProductOptions,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import new_keys


class Options(CeremonyOptions, ProductOptions, GnupgOptions):
    pass


class ActionModule(MigrationStep[Options]):
    """Check that enough unseal keys of the old Vault were submitted.

    It also checks that this operator can decrypt the new root token. Delegate it to the first new node, which it contacts
    over SSH.
    """

    _requires_connection = True

    @override
    def step(self, options: Options) -> dict[str, Any]:
        new_keys.request(options.plan(), product_named(options.product), options.gnupg_homes)
        state = self.call_key_holder({"do": "status"})
        if state["given"] < state["threshold"]:
            raise MigrationError(
                f"{state['given']} of {state['threshold']} old unseal keys were submitted. Each holder must run "
                f"`sudo secrets-migration key` on {self._task.delegate_to}. Nothing was changed."
            )
        return {"changed": False}
