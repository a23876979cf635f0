"""Try the inventory's logins on a temporary server on the controller."""

from __future__ import annotations

from dataclasses import asdict
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.client.login import access_token
from ansible_collections.egi.secrets.plugins.module_utils.reconcile import secret_settings
from ansible_collections.egi.secrets.plugins.module_utils.try_services.claims import Settings
from ansible_collections.egi.secrets.plugins.module_utils.try_services.logins import Trial
from ansible_collections.egi.secrets.plugins.plugin_utils import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation, as_option_of


class ActionModule(Operation):
    """See plugins/modules/try_logins.py. It has no option `members`, so it is not given the nodes."""

    def secrets(self, options: dict[str, Any]) -> list[str]:
        """Return the secret settings of the auth methods, so that they are masked in the result."""
        return secret_settings.values(_declared(options)["auth"])

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Try the inventory's logins on a temporary server on the controller."""
        trial = Trial(
            binary=options["binary"],
            declared=_declared(options),
            policy_dir=Path(options["policy_dir"]),
            settings=Settings(**options["settings"]),
            jwt=access_token(options | {"login_role": "operator"}),
            vo=options["vo"].strip(),
            prompt=partial(terminal.say, stderr=True),  # in a pipe, Ansible holds standard output back until it ends
        )
        return {"changed": False, "steps": list(map(asdict, trial.run()))}


def _declared(options: dict[str, Any]) -> dict[str, Any]:
    declared: dict[str, Any] = as_option_of("configure", "declared", options["declared"])
    return declared
