"""Rotate the key with which the cluster encrypts new data."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation, diff
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    ClusterOptions,
    LoginOptions,
    ProductOptions,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import key_rotation

_UPGRADE_HINT = "run egi.secrets.operate.upgrade_cluster."
_RESTART_HINT = (
    "wait until it has caught up, restart its server (systemctl restart on that host), and unseal it again. The status will "
    "not remind you, because this login may not write the record. Run egi.secrets.site, which updates the policies."
)


class Options(ClusterOptions, LoginOptions, ProductOptions):
    pass


class ActionModule(Operation[Options]):
    """Encrypt new data of the cluster with a new key.

    Adds a key to the keyring that encrypts the cluster's data. Stored data stays readable. No share changes and no node is
    sealed. Adds a key each time that it runs. Records the members that miss the rotation, and warns of them. They cannot
    become active until they are restarted.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        """Rotate the key, and warn about each member that missed the rotation and therefore needs a restart."""
        paths = product_named(options.product).api
        apis = options.connect()
        leader, _ = active_node(apis)
        with session.as_operator(options.login, leader) as server:

            def key() -> key_rotation.Key:
                status = server.read("sys/key-status") or {}
                return key_rotation.Key(
                    term=int(status.get("term") or 0),
                    install_time=status.get("install_time"),
                    encryptions=status.get("encryptions"),
                )

            before = key()
            term = before["term"] + 1
            rotation = key_rotation.rotate(server, apis, paths["rotate"], term, check_mode=self.check_mode)
            after: key_rotation.Key = {**before, "term": term} if self.check_mode else key()
            settings = server.read(paths["rotate_config"]) or {}
        for node in rotation.missed:
            self.warn(
                f"{node} {'would miss' if self.check_mode else 'has missed'} the rotation, and cannot become active until "
                f"it is restarted. When it is back and unsealed, {_UPGRADE_HINT if rotation.recorded else _RESTART_HINT}"
            )
        automatic = key_rotation.Automatic(
            enabled=bool(settings.get("enabled")),
            max_operations=settings.get("max_operations"),
            interval=settings.get("interval"),
        )
        terminal.conclude(key_rotation.report(before, after, automatic, check_mode=self.check_mode))
        return {
            "changed": True,
            "missed": rotation.missed,
            "before": before,
            "after": after,
            "automatic": automatic,
            "diff": diff(before, after, "encryption key"),
        }
