"""Record which nodes have stopped encrypting backups to removed PGP keys, and name the others."""

from contextlib import suppress
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import RefusedError, SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, LoginOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node, observe_nodes
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import operator_record
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import backup_recipients

_CREDENTIALS = "auth/approle/role/backup/secret-id"  # each node that takes backups has one


class Options(ClusterOptions, LoginOptions):
    removed_keys: list[str]  # These two are results of applied_inventory.
    outdated_hosts: list[str]


class ActionModule(Operation[Options]):
    """Record which nodes have stopped encrypting backups to removed PGP keys, and name the others.

    Reads `__backup_recipients`, each node's result of drop_recipients. Returns `problems` for the end of the run. A node
    whose site is down gives only a warning, and stays in the record for a later run. Set `run_once`.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        apis, hosts = options.connect(), options.outdated_hosts
        lacks_keys = {host: self._lacks(host, set(options.removed_keys)) for host in hosts}
        done = {host for host in hosts if lacks_keys[host]}
        with suppress(SecretsError), session.as_operator(options.login, active_node(apis, patience=0.0)[0]) as server:
            if None in lacks_keys.values() and not _takes_backups(server):
                done |= {host for host in hosts if lacks_keys[host] is None}
            self._record(server, done)  # if this fails, the next run checks these nodes again
        if not (left := [host for host in hosts if host not in done]):
            return {"changed": False, "problems": []}
        silent = {state.name for state in observe_nodes(apis) if state.role == "unreachable"}
        down = [host for host in left if lacks_keys[host] is None and self.hosts([host])[0]["vault_node_id"] in silent]
        if down:
            self.warn(f"{_message(down)} Do that when the site is back.")
        running = [host for host in left if host not in down]
        return {"changed": False, "problems": [_message(running)] if running else []}

    def _lacks(self, host: str, removed: set[str]) -> bool | None:
        """Return whether a host has none of these keys. None: this run could not read it."""
        with suppress(KeyError, SecretsError):
            exports = self.hosts([host])[0]["__backup_recipients"]["recipients"].values()
            return not any(removed & backup_recipients.fingerprints(backup_recipients.parse(each)) for each in exports)
        return None

    def _record(self, server: Server, done: set[str]) -> None:
        record, version = operator_record.read(server)
        if record and done and not self.check_mode:
            record["outdated_hosts"] = [host for host in record["outdated_hosts"] if host not in done]
            operator_record.write(server, record, version)


def _takes_backups(server: Server) -> bool:
    try:
        return bool(server.names(_CREDENTIALS))
    except RefusedError:  # a token of the role operator may not list them
        return True


def _message(hosts: list[str]) -> str:
    return (
        f"New backups of {', '.join(hosts)} may still be encrypted to a PGP key that was removed or replaced. To update the "
        "recipients, run egi.secrets.deploy.backup, with SSH and sudo (--ask-become-pass)."
    )
