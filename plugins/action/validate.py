"""Fail if the inventory or the state of the nodes does not allow a run."""

from collections.abc import Callable
from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import specs
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation import (
    checker,
    cluster,
    committed_keys,
    declarations,
    recovery,
    server,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings


class ActionModule(Operation):
    """Reads variables, and results that earlier tasks have registered. Changes nothing, and uses no SSH."""

    OPTIONS: ClassVar[specs.Spec] = {
        # `members` checks the names, addresses, ports and audit devices of the members in the inventory.
        # `declared_members` checks the members and candidates as far as that is possible without DNS.
        # `logins` checks the settings and token lifetimes of the role `vault_config`.
        # `checker` checks the `settings` of a failover checker.
        # `records` does the same as `checker`, and queries the DNS servers to check that no name is a CNAME.
        # `limits` checks the settings of the role `storage_limits`.
        # `options` checks `vault_server_options` and `vault_server_listener_options`.
        # `ports` checks that no other process uses a port of this host's server.
        # `settings` does the same as `options` and `ports`, and checks that this host's server can change to the paths,
        # ports and audit devices of the inventory.
        # `ca` checks that this host would not get a certificate from a CA that clients do not trust yet.
        # `versions` checks that the hosts of the play can change to `vault_version`.
        # `join` does the same as `versions`, and checks that a new host would not be the first to run a faulty release.
        # `restart` does the same as `versions`, and checks the free disk space against `rolling_restart_min_free`.
        # `cluster` checks that the hosts of the play form one cluster, in which the members of the inventory are healthy
        # voters.
        # `recovery` checks that no node has data from before the last recovery of the quorum. If a node is sealed or
        # stopped, and this run has not read every member, it asks the members' APIs for the active node.
        # `restore` checks that no node has data, except from an unfinished restore of the same backup. `settings` has
        # `backup` and `first_node`.
        # `newest_backup` checks that a host has a verified backup, and returns the `host` and `name` of the newest one.
        # `backup` checks that no host has, or may have, a newer backup than the one to restore. `settings` has
        # `accept_data_loss`, and `taken`, the time of that backup in seconds since the epoch.
        # `survivors` checks that the newest verified backup has no later data than the nodes. `settings` has
        # `accept_data_loss`, and `restored`, the time of the last restore in seconds since the epoch.
        # `committed_keys` does not fail. It returns `problems`: the unencrypted private keys in the inventory's commit.
        "what": {
            "type": "str",
            "required": True,
            "choices": [
                "members",
                "declared_members",
                "logins",
                "checker",
                "records",
                "limits",
                "options",
                "ports",
                "settings",
                "ca",
                "versions",
                "join",
                "restart",
                "cluster",
                "recovery",
                "restore",
                "newest_backup",
                "backup",
                "survivors",
                "committed_keys",
            ],
        },
        "settings": {"type": "dict"},  # Content of the checker's settings file, or the values that `what` names.
        "note": {"type": "str", "default": ""},  # Last sentence of the error message.
    }

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Fail if the inventory or the state of the nodes does not allow a run."""
        checks: dict[str, Callable[[Operation], Findings]] = {
            "members": declarations.check_members,
            "declared_members": declarations.check_declared_members,
            "logins": declarations.check_logins,
            "limits": declarations.check_limits,
            "checker": lambda _: checker.check_settings(options["settings"]),
            "records": lambda _: checker.check_records(options["settings"]),
            "options": server.check_options,
            "ports": server.check_ports,
            "settings": server.check_settings,
            "ca": server.check_ca,
            "versions": cluster.check_versions,
            "join": cluster.check_join,
            "restart": cluster.check_restart,
            "cluster": cluster.check_cluster,
            "recovery": recovery.check_recovery,
            "restore": lambda task: recovery.plan_restore(task, **options["settings"]),
            "newest_backup": recovery.find_newest_backup,
            "backup": lambda task: recovery.compare_backup(task, **options["settings"]),
            "survivors": lambda task: recovery.compare_survivors(task, **options["settings"]),
            "committed_keys": committed_keys.find,
        }
        found = checks[options["what"]](self)
        for message in found.warnings:
            self.warn(message)
        if found.problems:
            return {"failed": True, "msg": "\n".join([*found.problems, options["note"]]).strip()}
        return {"changed": False, "warned": list(found.warnings), **found.returned}
