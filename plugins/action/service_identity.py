"""Issue AppRole credentials to each host on which a program must log in to the cluster."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import NoLeaderError, SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, LoginOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import service_identity


class Options(ClusterOptions, LoginOptions):
    service: str
    held: dict[str, str | None]  # Maps each host to the accessor of its secret ID, which is empty if the host has none.
    complete: bool = False  # Whether `held` has all hosts. Otherwise nothing is revoked.


class ActionModule(Operation[Options]):
    """Give each host of a service its AppRole credentials.

    Creates a secret ID of the service's AppRole for each host that has no valid secret ID, and revokes the secret IDs that
    no host has. Returns the new secret IDs, so that the hosts can store them.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        held = {host: str(accessor or "") for host, accessor in options.held.items()}
        try:
            # This waits if an election is in progress. If the cluster is sealed, leave the credentials to the next run.
            leader, _ = active_node(options.connect(), patience=0.0)
            with session.as_operator(options.login, leader) as server:
                done = service_identity.issue(
                    server, options.service, held, complete=options.complete, check_mode=self.check_mode
                )
        except SecretsError as error:
            if options.login.agent_problem:
                self.warn(f"The credentials of {options.service} were not checked. {error}")
            elif not isinstance(error, NoLeaderError):
                raise
            return {"changed": False, "role_id": "", "issued": {}, "missing": [], "revoked": [], "not_yet": str(error)}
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
