"""Revoke the first root token, and verify that it is gone."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation, diff
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    BundleOptions,
    ClusterOptions,
    unproven_bundle,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import root_token


class Options(ClusterOptions, BundleOptions):
    pass


class ActionModule(Operation[Options]):
    """Revoke the first root token, and verify that it is gone.

    Decrypts the first root token in memory, revokes it, verifies that the server rejects it, and marks it as revoked in the
    unseal bundle. It needs the keyring of the operator to whom the token is encrypted. It does nothing if the bundle already
    marks the token as revoked.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        bundle = options.read_bundle(self.variables, prefer_option=self.check_mode)
        unproven = bool(unproven_bundle(self.variables))
        if unproven and not bundle.root_token.revoked_at:  # the revocation would replace the keys in the controller's file
            raise CeremonyError(
                "The first root token is not revoked yet, because the unseal bundles have different keys. "
                "See docs/runbooks/unseal.md#if-there-are-several-key-sets."
            )
        outcome = root_token.revoke(
            options.connect(), bundle, options.bundle_file, options.gnupg_homes, check_mode=self.check_mode
        )
        terminal.conclude("\n".join(outcome.messages))
        before = {"root_token": "valid" if outcome.changed else "revoked"}
        return {
            "changed": outcome.changed,
            "bundle": outcome.bundle.render(),
            "bundle_id": outcome.bundle.bundle_id,
            "root_token": root_token.state(outcome.bundle),
            "unproven": unproven,
            "messages": outcome.messages,
            "diff": diff(before, {"root_token": "revoked"}, options.bundle_file),
        }
