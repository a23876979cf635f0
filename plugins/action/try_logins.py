"""Try the inventory's logins on a temporary server on the controller."""

from dataclasses import asdict
from functools import partial
from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.declared_spec import DeclaredOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions, PathStr
from ansible_collections.egi.secrets.plugins.plugin_utils.api.login import access_token
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import secret_settings
from ansible_collections.egi.secrets.plugins.plugin_utils.try_services.claims import Settings
from ansible_collections.egi.secrets.plugins.plugin_utils.try_services.logins import LoginTest
from ansible_collections.egi.secrets.plugins.plugin_utils.users.people import Person


class LoginSettings(BaseOptions):
    issuer: str
    client_ids: list[str] = []
    operator_client_ids: list[str] = []
    audiences: list[str] = []
    subjects: list[str] = []
    signing_algorithms: list[str] = []
    client_claim: str = ""
    user_claim: str = ""
    claim: str = ""
    web_client_id: str = ""
    operators: list[Person] = []
    vos: list[dict[str, Any]] = []


class Options(DeclaredOptions):
    binary: str  # The server's program. Empty if its download has failed.
    policy_dir: PathStr
    vo: str = ""  # The VO whose device login is tried. Empty for none.
    settings: LoginSettings  # The variables from which `declared` was made. They are only used to explain a failure.


class ActionModule(Operation[Options]):
    """Try the inventory's logins on a temporary server.

    Starts a server on the controller, applies the logins and policies, tries them with the identity provider, and stops the
    server. It contacts no node. A failed step is returned in `steps`, and does not fail the task. Uses the access token in
    `OIDC_ACCESS_TOKEN`, or that of the account in `OIDC_AGENT_ACCOUNT`, but never `VAULT_TOKEN`.
    """

    @override
    def secrets(self, options: Options) -> list[str]:
        """Return the secret settings of the auth methods, so that they are masked in the result."""
        return secret_settings.values(options.declared["auth"])

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        test = LoginTest(
            binary=options.binary,
            declared=options.declared,
            policy_dir=Path(options.policy_dir),
            settings=Settings(**asdict(options.settings)),
            jwt=access_token(self.login),
            vo=options.vo.strip(),
            prompt=partial(terminal.say, stderr=True),  # in a pipe, Ansible holds standard output back until it ends
        )
        return {"changed": False, "steps": list(map(asdict, test.run()))}
