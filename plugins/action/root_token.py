"""Exchange the root token from generate_root for one that expires, or revoke it."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError
from ansible_collections.egi.secrets.plugins.module_utils.keys import root_grant, root_shares
from ansible_collections.egi.secrets.plugins.module_utils.node import root_record
from ansible_collections.egi.secrets.plugins.plugin_utils import arguments
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation


class ActionModule(Operation):
    """See plugins/modules/root_token.py."""

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Exchange the root token from generate_root for one that expires, or revoke it."""
        outcome = self._outcome(options)
        record = outcome.record.render() if outcome.record else ""
        return {"changed": outcome.changed, "record": record, "messages": outcome.messages}

    def _outcome(self, options: dict[str, Any]) -> root_grant.TokenResult:
        apis = arguments.connection(options)
        record = root_record.newest(options["records"])
        path = Path(options["token_file"])
        if self.check_mode:
            return root_grant.TokenResult(record, record is not None or path.is_file())
        if options["state"] == "absent":
            return root_grant.discard(apis, record, options["gnupg_homes"], path)
        if record is None or not record.message:
            raise CeremonyError("The server has not generated the root token yet, because it needs more shares.")
        key = root_shares.recipient_key(
            record.operator, arguments.operators(options), arguments.bundle(options, self.variables, check_mode=False)
        )
        return root_grant.grant(apis, record, key, options["gnupg_homes"], path=path, ttl=options["ttl"])
