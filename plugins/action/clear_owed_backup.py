"""Delete the record that the service needs a backup."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, LoginOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import owed


class Options(ClusterOptions, LoginOptions):
    stamp: str  # The result `owed_backup` of `configure` or `teams`.


class ActionModule(Operation[Options]):
    """Delete the record of an owed backup, after that backup was taken or declined.

    A failure is only a warning, because its only effect is that the next run takes another backup.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        """Delete the record, unless another run has written it since."""
        if self.check_mode:
            return {"changed": False}
        try:
            leader, _ = active_node(options.connect())
            with session.as_operator(options.login, leader) as server:
                owed.clear(server, owed.BACKUP, options.stamp)
        except SecretsError as error:
            self.warn(f"The next run takes another backup, because this run could not delete the record of it. {error}")
        return {"changed": False}
