"""Submit the new shares while another operator runs the rehearsal or the cutover."""

import base64
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.programs.migration import holder
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import migration_step
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.migration_step import MigrationStep
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    ClusterOptions,
    GnupgOptions,
    OperatorOptions,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.bundle import Bundle
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import new_keys


class Options(ClusterOptions, OperatorOptions, GnupgOptions):
    node_bundle: str  # Path at which the other run writes the unseal bundle on that node.


class ActionModule(MigrationStep[Options]):
    """Submit the new shares while another operator runs the migration or its rehearsal.

    It ends when that run has discarded the old unseal keys, and fails after an hour. Delegate it to the first new node,
    which it contacts over SSH. In check mode, it checks the operator's PGP key and the first node, and always reports a
    change.
    """

    _requires_connection = True

    @override
    def step(self, options: Options) -> dict[str, Any]:
        homes = options.gnupg_homes
        new_keys.check_holder(options.share_holders(), options.threshold, homes)
        self.call_key_holder({"do": "status"})

        def read_bundle() -> Bundle | None:
            found = self.run_on_host("ansible.builtin.slurp", {"src": options.node_bundle})
            return migration_step.new_bundle(base64.b64decode(found["content"]).decode()) if "content" in found else None

        def is_running() -> bool:
            found = self.run_on_host("ansible.builtin.stat", {"path": str(holder.SOCKET)})
            return bool(found.get("stat", {"exists": True})["exists"])

        if not self.check_mode:
            new_keys.submit_when_needed(options.connect(), homes, read_bundle, is_running)
        return {"changed": True}
