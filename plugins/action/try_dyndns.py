"""Try the host secret of a generic name from the controller."""

from dataclasses import asdict
from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions, option
from ansible_collections.egi.secrets.plugins.plugin_utils.failover.generic_names import Entry
from ansible_collections.egi.secrets.plugins.plugin_utils.try_services import host_secret
from ansible_collections.egi.secrets.plugins.plugin_utils.try_services.steps import Step


class Options(BaseOptions):
    generic_name: str
    secret: str  # Its host secret. Empty if the inventory has none.
    generic_names: list[Entry] = option(variable="endpoint_failover_names")
    movable: list[dict[str, Any]]  # `names` of the failover checker's settings.
    ca: str = ""  # The CA of the DynDNS server as PEM. Empty for the system's CAs.


class ActionModule(Operation[Options]):
    """Try the host secret of a generic name.

    If all DNS servers of the name return the same address, the controller sends one update with that address. A refused
    update is returned in `steps`, and does not fail the task. In check mode, it asks the DNS servers but sends no update.
    """

    @override
    def secrets(self, options: Options) -> list[str]:
        """Return the host secret."""
        return [options.secret.strip()]

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        (secret,) = self.secrets(options)
        found = host_secret.select(options.generic_name.strip(), options.generic_names, options.movable, secret)
        if not isinstance(found, Step):
            found = host_secret.send_once(found, secret, options.ca, check_mode=self.check_mode)
        return {"changed": False, "steps": [asdict(found)]}
