"""Try the host secret of a generic name from the controller."""

from dataclasses import asdict
from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import specs
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.try_services import host_secret
from ansible_collections.egi.secrets.plugins.plugin_utils.try_services.steps import Step


class ActionModule(Operation):
    """Try the host secret of a generic name.

    If all DNS servers of the name return the same address, the controller sends one update with that address. A refused
    update is returned in `steps`, and does not fail the task. In check mode, it asks the DNS servers but sends no update.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        "generic_name": {"type": "str", "required": True},
        "secret": {"type": "str", "required": True},  # Its host secret. Empty if the inventory has none.
        "generic_names": {"type": "list", "elements": "dict", "required": True},
        "movable": {"type": "list", "elements": "dict", "required": True},  # `names` of the failover checker's settings.
        "ca": {"type": "str", "default": ""},  # The CA of the DynDNS server as PEM. Empty for the system's CAs.
    }

    def secrets(self, options: dict[str, Any]) -> list[str]:
        """Return the host secret."""
        return [options["secret"].strip()]

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Try the host secret of a generic name from the controller."""
        (secret,) = self.secrets(options)
        found = host_secret.select(options["generic_name"].strip(), options["generic_names"], options["movable"], secret)
        if not isinstance(found, Step):
            found = host_secret.send_once(found, secret, options["ca"], check_mode=self.check_mode)
        return {"changed": False, "steps": [asdict(found)]}
