"""Encrypt new data of the cluster with a new key."""

from __future__ import annotations

from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.client import session
from ansible_collections.egi.secrets.plugins.module_utils.client.nodes import active_node
from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.plugin_utils import arguments
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation


class ActionModule(Operation):
    """See plugins/modules/rotate_encryption_key.py."""

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Run the operation."""
        paths = product_named(options["product"]).api
        leader, _ = active_node(arguments.connection(options))
        with session.as_operator(options, leader) as server:

            def key() -> dict[str, Any]:
                status = server.read("sys/key-status") or {}
                return {name: status.get(name) for name in ("term", "install_time", "encryptions")}

            before = key()
            if not self.check_mode:
                server.write(paths["rotate"], {})
            after = {**before, "term": int(before["term"] or 0) + 1} if self.check_mode else key()
            settings = server.read(paths["rotate_config"]) or {}
        return {
            "changed": True,
            "before": before,
            "after": after,
            "automatic": {name: settings.get(name) for name in ("enabled", "max_operations", "interval")},
            "diff": arguments.diff(before, after, "encryption key"),
        }
