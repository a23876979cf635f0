"""Validate the declared mounts, auth methods, policies, VOs and quotas."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import DeclarationError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.config_operation import ConfigOperation, ConfigOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import guards
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.configuration import SkipSecrets


class Options(ConfigOptions):
    strict: bool = False  # Also refuse what a run accepts until its end if the server already has it (refusals.py).
    operator_client_ids: list[str] = []  # Refuse roles that give the policy of operators to access tokens of other clients.


class ActionModule(ConfigOperation[Options]):
    """Needs no server and no login. Returns the declared `objects` by their IDs.

    It is not a check of `validate`, because its messages can contain secrets of auth methods, which must be masked.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        try:
            declared = self.read_configuration(options, SkipSecrets.NONE)
            declared.validate(options.operator_client_ids, strict=options.strict)
        except DeclarationError as error:
            if self.check_mode or options.strict:  # such a run would not have revoked anything
                raise
            raise DeclarationError(f"{error}\n{guards.NOTHING_REVOKED}") from None
        return {"changed": False, "objects": declared.listing()}
