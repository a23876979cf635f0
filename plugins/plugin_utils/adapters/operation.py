"""The base class for operations: the action plugins that work on the cluster.

An operation runs once, on the controller, and calls the cluster's API. Common options, such as the members and key files,
default to inventory variables. Credentials come from the environment.
"""

import contextlib
import copy
import io
import json
import multiprocessing
import signal
import traceback
from abc import abstractmethod
from collections.abc import Iterable, Iterator, Mapping
from types import FrameType
from typing import Any, ClassVar

from ansible.errors import AnsibleActionFail, AnsibleError
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ansible_collections.egi.secrets.plugins.module_utils.common import processes
from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError, SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import (
    lock_renewal,
    login_options,
    masking,
    pipelining,
    specs,
    terminal,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.task_arguments import SecretAction
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret

# Option → the inventory variable that provides its default.
VARIABLES = {
    "members": "vault_cluster_hosts",
    "ca_file": "vault_cluster_ca_file",
    "timeout": "vault_cluster_request_timeout",
    "product": "vault_product",
    "operators": "vault_cluster_operators",
    "threshold": "vault_cluster_threshold",
    "auto_unseal": "auto_unseal_enabled",
    "risk_accepted": "auto_unseal_risk_accepted",
    "key_min_days": "vault_cluster_key_min_days",
    "max_clock_offset": "vault_cluster_max_clock_offset",
    "ignore_clocks": "vault_cluster_ignore_clocks",
    "allow_abandoned_data": "vault_cluster_allow_abandoned_data",
    "bundle_file": "vault_cluster_bundle_file",
    "gnupg_homes": "vault_cluster_gnupg_homes",
    "join_timeout": "vault_cluster_join_timeout",
    "voter_timeout": "vault_cluster_voter_timeout",
    "tolerance": "vault_cluster_tolerance",
    "accept_mount": "vault_config_accept_mount",
    "lock_out_all_vos": "vault_config_lock_out_all_vos",
    "generic_names": "endpoint_failover_names",
    "dns_servers": "endpoint_failover_dns_servers",
    "checker_settings": "endpoint_failover_check",
}
# Registered task results that show whether a host was reachable over SSH.
_SSH_RESULT_VARIABLES = ("reachability_contact", "vault_server_state_result", "vault_server_report")


class Operation(SecretAction):
    """Base class of an operation: reads its options, runs it, and keeps secrets out of what it returns."""

    OPTIONS: ClassVar[specs.Spec] = {}  # the argument spec of the task
    _requires_connection = False
    renews_lock = True  # while it runs, if the playbook holds the lock

    @abstractmethod
    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Run the operation.

        Args:
            options: the values of `OPTIONS`, with `nodes` (name, url and connect_address of each member) if it has
                `members`, and `token`, `jwt` and `agent` (the login, or empty).

        Returns:
            The result of the task. A failure has `failed` and `msg`.

        Raises:
            SecretsError: it failed; the message is for the operator.
        """

    def secrets(self, options: dict[str, Any]) -> Iterable[str]:
        """Return the secret option values that must be masked in the result."""
        del options
        return []

    @property
    def check_mode(self) -> bool:
        """Whether the task runs in check mode (--check)."""
        return bool(self._task.check_mode)

    def act(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Validate the options, call `operate`, and return its result with secrets masked."""
        _end_with_playbook()
        result: dict[str, Any] = {}
        self.variables = task_vars
        options = self._options()
        secrets = {options["token"], options["jwt"], *self.secrets(options)} - {""}
        for secret in secrets:
            masking.register(secret)
        Secret.watchers.add(masking.register)  # for the tokens and shares that the operation gets later
        refused = False
        lock = self.variables.get(lock_renewal.VARIABLE, {}) if self.renews_lock else {}
        with contextlib.redirect_stderr(_Progress()), _raising_on_interrupt(), lock_renewal.renewing(lock, options):
            try:
                result |= self.operate(options)
            except SecretsError as error:
                result |= {"failed": True, "msg": str(error)}
                refused = True
            except Exception as error:  # catch everything, so that secrets in the message and traceback are masked below
                result |= {"failed": True, "msg": f"{type(error).__name__}: {error}", "exception": traceback.format_exc()}
        secrets |= options["agent"].issued if options["agent"] else set()
        masked: dict[str, Any] = _mask_secrets(_to_builtin_types(result), sorted(secrets, key=len, reverse=True))
        if refused and self._task.no_log:
            self.warn(masked["msg"])  # no_log hides the result, but the message of a SecretsError has no secret
        return masked

    def hosts(self, names: Iterable[str] | None = None) -> list[Mapping[str, Any]]:
        """Return the variables of the hosts with these inventory names. The default is the group vault."""
        return [self.variables["hostvars"][name] for name in names or self.variables["groups"]["vault"]]

    def node_states(self, members: Iterable[str] | None) -> dict[str, Any]:
        """Return each member's result of the module node_state by node id, or None if this run has not read it."""
        hosts = self.hosts(members)
        return {host["vault_node_id"]: host.get("vault_server_state") for host in hosts if "vault_node_id" in host}

    def excluded_recoveries(self) -> dict[str, str]:
        """Return the text of the recovery record by node id, of the members that --limit excludes and SSH has reached."""
        results = self.variables.get("vault_cluster_excluded_records", {}).get("results", [])
        hostvars = self.variables["hostvars"]
        return {hostvars[each["item"]]["vault_node_id"]: each["stdout"] for each in results if each.get("rc") == 0}

    def variable(self, name: str) -> Any:  # noqa: ANN401
        """Return the value of a variable of the task. Unlike `hosts`, this includes the variables of its role."""
        return self._templar.template(self.variables[name])

    def optional_variable(self, name: str) -> Any:  # noqa: ANN401
        """Return a variable, or None if it is undefined, as in an inventory that uses only the vault_server role."""
        with contextlib.suppress(KeyError, AnsibleError):
            return self.variable(name)
        return None

    def warn(self, message: str) -> None:
        """Show a warning."""
        terminal.warn(message)

    def run_on_host(self, module: str, options: Mapping[str, Any], *, secret: bool = False) -> dict[str, Any]:
        """Run a module on the task's host, and return its result.

        Args:
            module: its full name.
            options: its options.
            secret: whether the options contain secrets, such as key shares, which must never be written to the host's disk.

        Raises:
            CeremonyError: Ansible would write them to a file.
        """
        if secret and (problem := pipelining.turn_on(self._connection)):
            raise CeremonyError(f"No secret was sent: {problem}")
        variables = self.variables | (pipelining.NO_JOURNAL if secret else {})
        result: dict[str, Any] = self._execute_module(module, dict(options), task_vars=variables)
        result.pop("exception", None)  # an internal Ansible object; `msg` has the reason
        return result

    def _options(self) -> dict[str, Any]:
        specification = copy.deepcopy(self.OPTIONS)  # the validator returns the defaults themselves, not copies
        from_inventory = {
            option: self.variable(variable)
            for option, variable in VARIABLES.items()
            if option in specification and variable in self.variables
        }
        validated = ArgumentSpecValidator(specification).validate(_to_builtin_types(from_inventory | self._task.args))
        if validated.error_messages:
            raise AnsibleActionFail(f"{self._task.action}: {' '.join(validated.error_messages)}")
        options: dict[str, Any] = validated.validated_parameters
        if "members" in specification:
            options["nodes"] = self.nodes(options["members"])
        return options | login_options.from_environment()

    def nodes(self, members: list[str] | None) -> list[dict[str, Any]]:
        """Return the value of the option `nodes` for these hosts, by default those of the group vault."""
        variables = {"name": "vault_node_id", "url": "vault_api_address", "connect_address": "vault_connect_address"}
        names = members or self.variables["groups"]["vault"]
        return [
            {field: str(host[variable]) for field, variable in variables.items()} | {"lost": self.is_lost(name, host)}
            for name, host in zip(names, self.hosts(names), strict=True)
        ]

    def is_lost(self, name: str, host: Mapping[str, Any]) -> bool:
        """Return whether a host has dropped out of the play, or was unreachable for a task with `ignore_unreachable`."""
        left = name in self.variables.get("ansible_play_hosts_all", ()) and name not in self.variables["ansible_play_hosts"]
        return left or any(host.get(result, {}).get("unreachable") for result in _SSH_RESULT_VARIABLES)


def _to_builtin_types(value: Any) -> Any:  # noqa: ANN401
    """Convert a value to built-in types, because PyYAML and other libraries cannot handle Ansible's string subclasses."""
    return json.loads(json.dumps(value, default=lambda date: date.isoformat()))  # YAML reads 2026-12-01 as a date


def _mask_secrets(value: Any, secrets: list[str]) -> Any:  # noqa: ANN401
    """Recursively replace secrets with asterisks. Sort `secrets` longest first, because one may contain another."""
    if isinstance(value, dict):
        return {key: _mask_secrets(item, secrets) for key, item in value.items()}
    if isinstance(value, list):
        return [_mask_secrets(item, secrets) for item in value]
    if isinstance(value, str):
        for secret in secrets:
            value = value.replace(secret, "********")
    return value


class _Progress(io.StringIO):
    """A replacement for standard error that displays an operation's progress messages immediately."""

    def write(self, text: str) -> int:
        if text.strip():
            terminal.say(text.rstrip())
        return len(text)


def _end_with_playbook() -> None:
    """End this worker when ansible-playbook ends, because the next run then takes over the lock.

    A worker has its own session, so it would survive a closed terminal or SIGKILL. With SIGTERM, it ends its children too,
    but first finishes the cleanup after Ctrl-C, or a step that blocks signals, such as saving new unseal shares.
    """
    if (playbook := multiprocessing.parent_process()) and playbook.pid:
        processes.end_with_parent(playbook.pid, signal.SIGTERM)


@contextlib.contextmanager
def _raising_on_interrupt() -> Iterator[None]:
    """Make Ctrl-C raise KeyboardInterrupt, so that an operation can revoke its token.

    By default, an Ansible worker exits without cleanup.
    """

    def interrupt(_number: int, _frame: FrameType | None) -> None:
        signal.signal(signal.SIGTERM, signal.SIG_IGN)  # ansible-playbook sends SIGTERM next, which would abort the cleanup
        raise KeyboardInterrupt

    before = signal.signal(signal.SIGINT, interrupt)
    try:
        yield
    finally:
        signal.signal(signal.SIGINT, before)
