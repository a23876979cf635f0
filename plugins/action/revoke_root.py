"""Revoke the first root token, and verify that it is gone."""

from __future__ import annotations

from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.keys import root_token
from ansible_collections.egi.secrets.plugins.plugin_utils import arguments
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation


class ActionModule(Operation):
    """See plugins/modules/revoke_root.py."""

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Revoke the first root token, and verify that it is gone."""
        outcome = root_token.revoke(
            arguments.connection(options),
            arguments.bundle(options, check_mode=self.check_mode),
            options["bundle_file"],
            options["gnupg_homes"],
            check_mode=self.check_mode,
        )
        before = {"root_token": "valid" if outcome.changed else "revoked"}
        return {
            "changed": outcome.changed,
            "bundle": outcome.bundle.render(),
            "bundle_id": outcome.bundle.bundle_id,
            "root_token": root_token.state(outcome.bundle),
            "messages": outcome.messages,
            "diff": arguments.diff(before, {"root_token": "revoked"}, options["bundle_file"]),
        }
