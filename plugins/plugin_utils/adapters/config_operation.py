"""The base class of the actions that take the declared configuration."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import ReconcileError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.declared_spec import DeclaredOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import PathStr, option
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, LoginOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api.login import Credentials, access_token, logged_in
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import configuration, report, secret_settings
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.configuration import (
    Configuration,
    Outcome,
    Reconciliation,
    SkipSecrets,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile.planner import Options as RunOptions


class ConfigOptions(DeclaredOptions):
    """The declared configuration."""

    # Folder with the policies. A file that is not there is taken from the collection.
    policy_dir: PathStr = option(variable="vault_config_policy_dir")
    # Objects with users' data or logins that may be deleted permanently, as `mount:<path>`, `auth:<path>` or `vo:<name>`.
    remove: list[str] = option(variable="vault_config_remove", default=[])
    concurrency: int = option(variable="vault_config_concurrency", default=32)


class ServerOptions(ConfigOptions, ClusterOptions, LoginOptions):
    """Also how to reach the server, and what the inventory allows there."""

    timeout: float = option(variable="vault_cluster_request_timeout", default=10.0)
    # Allow a plan in which every VO loses one of its ways to log in.
    lock_out_all_vos: bool = option(variable="vault_config_lock_out_all_vos", default=False)
    # Accessor of a new mount that replaces a deleted one.
    accept_mount: str = option(variable="vault_config_accept_mount", default="")

    def active_server(self) -> Server:
        """Return the API of the active node, without a login."""
        leader, _ = active_node(self.connect())
        return Server(leader.node, self.ca_file, self.timeout, self.concurrency)


class CompareOptions(ServerOptions):
    """The options of an action that only reads."""

    # IDs of objects outside the inventory whose permissions are not reported.
    accepted_grants: list[str] = option(variable="vault_config_accepted_grants", default=[])

    @contextmanager
    def compared(self, declared: Configuration) -> Iterator[tuple[Server, Outcome]]:
        """Log in, and compare the server with the inventory. Yield the server, for further reads, and the differences."""
        jwt, run_options = access_token(self.login), RunOptions(access_only=False, lock_out_all_vos=self.lock_out_all_vos)
        with self.active_server() as server, logged_in(server, Credentials(Secret(self.login.token), jwt, self.login_role)):
            yield server, Reconciliation(declared, run_options, self.accept_mount, check_mode=True).execute(server, jwt)


class ConfigOperation[Options: ConfigOptions](Operation[Options]):
    """An operation whose options have secrets of auth methods."""

    @override
    def secrets(self, options: Options) -> list[str]:
        return secret_settings.values(options.declared["auth"])

    def read_configuration(self, options: Options, skip: SkipSecrets) -> Configuration:
        """Return the declared configuration, or raise SecretsError."""
        for warning in secret_settings.warnings(options.declared["auth"]):
            self.warn(warning)
        declared = configuration.read(options.declared, Path(options.policy_dir), options.remove, skip)
        if options.concurrency < 1:
            raise ReconcileError(f"concurrency is {options.concurrency}: set it to 1 or more.")
        return declared

    def result_of(self, declared: Configuration, outcome: Outcome) -> dict[str, Any]:
        """Return the keys that the results of all comparisons have."""
        return {
            "changed": outcome.changed,
            "plan": outcome.steps,
            "foreign": outcome.foreign,
            "kept": report.kept_objects(outcome.result.plan),
            "notes": outcome.result.notes,
            "problems": outcome.result.problems,
            "not_compared": declared.not_compared,
            "diff": report.diff_of(outcome.result.plan) if self._task.diff else {},
        }
