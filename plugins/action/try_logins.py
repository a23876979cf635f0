"""Try the inventory's logins on a temporary server on the controller."""

from dataclasses import asdict
from functools import partial
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import specs, terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.declared_spec import DECLARED
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.api.login import access_token
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import secret_settings
from ansible_collections.egi.secrets.plugins.plugin_utils.try_services.claims import Settings
from ansible_collections.egi.secrets.plugins.plugin_utils.try_services.logins import Trial


class ActionModule(Operation):
    """Try the inventory's logins on a temporary server.

    Starts a server on the controller, applies the logins and policies, tries them with the identity provider, and stops the
    server. It contacts no node. A failed step is returned in `steps`, and does not fail the task. Uses the access token in
    `OIDC_ACCESS_TOKEN`, or that of the account in `OIDC_AGENT_ACCOUNT`, but never `VAULT_TOKEN`.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        "binary": {"type": "str", "required": True},  # The server's program. Empty if its download has failed.
        **DECLARED,
        "policy_dir": {"type": "path", "required": True},
        "vo": {"type": "str", "default": ""},  # The VO whose device login is tried. Empty for none.
        # The variables from which `declared` was made. They are only used to explain a failure.
        "settings": {
            "type": "dict",
            "required": True,
            "options": {
                "issuer": {"type": "str", "required": True},
                "client_ids": {"type": "list", "elements": "str", "default": []},
                "operator_client_ids": {"type": "list", "elements": "str", "default": []},
                "audiences": {"type": "list", "elements": "str", "default": []},
                "subjects": {"type": "list", "elements": "str", "default": []},
                "signing_algorithms": {"type": "list", "elements": "str", "default": []},
                "client_claim": {"type": "str", "default": ""},
                "user_claim": {"type": "str", "default": ""},
                "claim": {"type": "str", "default": ""},
                "web_client_id": {"type": "str", "default": ""},
                "operators": {"type": "list", "elements": "dict", "default": []},
                "vos": {"type": "list", "elements": "dict", "default": []},
            },
        },
    }

    def secrets(self, options: dict[str, Any]) -> list[str]:
        """Return the secret settings of the auth methods, so that they are masked in the result."""
        return secret_settings.values(options["declared"]["auth"])

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Try the inventory's logins on a temporary server on the controller."""
        trial = Trial(
            binary=options["binary"],
            declared=options["declared"],
            policy_dir=Path(options["policy_dir"]),
            settings=Settings(**options["settings"]),
            jwt=access_token(options | {"login_role": "operator"}),
            vo=options["vo"].strip(),
            prompt=partial(terminal.say, stderr=True),  # in a pipe, Ansible holds standard output back until it ends
        )
        return {"changed": False, "steps": list(map(asdict, trial.run()))}
