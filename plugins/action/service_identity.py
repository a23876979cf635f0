"""Give each host of a service its AppRole credentials."""

from __future__ import annotations

from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.client import session
from ansible_collections.egi.secrets.plugins.module_utils.client.nodes import active_node
from ansible_collections.egi.secrets.plugins.module_utils.errors import NoLeaderError
from ansible_collections.egi.secrets.plugins.module_utils.reconcile import service_identity
from ansible_collections.egi.secrets.plugins.plugin_utils import arguments
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation


class ActionModule(Operation):
    """See plugins/modules/service_identity.py."""

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Give each host of a service its AppRole credentials."""
        held = {host: str(accessor or "") for host, accessor in options["held"].items()}
        try:
            # Waits for an election, but not for a sealed cluster: the next run creates the credentials.
            leader, _ = active_node(arguments.connection(options), patience=0.0)
        except NoLeaderError as error:
            return {"changed": False, "role_id": "", "issued": {}, "missing": [], "revoked": [], "not_yet": str(error)}
        with session.as_operator(options, leader) as server:
            done = service_identity.issue(
                server, options["service"], held, complete=options["complete"], check_mode=self.check_mode
            )
        return {
            "changed": bool(done.missing or done.revoked),
            "role_id": done.role_id,
            "issued": {
                host: {"secret_id": each.secret_id.reveal(), "accessor": each.accessor} for host, each in done.issued.items()
            },
            "missing": list(done.missing),
            "revoked": list(done.revoked),
            "not_yet": "",
        }
