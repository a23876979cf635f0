"""The base class for operations: the action plugins that work on the cluster.

An operation runs once, on the controller, and calls the cluster's API. Common options, such as the members and key files,
default to inventory variables. Credentials come from the environment.
"""

import contextlib
import io
import json
import multiprocessing
import signal
import traceback
from abc import abstractmethod
from collections.abc import Iterable, Iterator, Mapping
from types import FrameType
from typing import Any, override

from ansible.errors import AnsibleActionFail, AnsibleError
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ansible_collections.egi.secrets.plugins.module_utils.common import processes
from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError, SecretsError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import (
    lock_renewal,
    login_options,
    masking,
    pipelining,
    terminal,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    ClusterOptions,
    LoginOptions,
    NodeFields,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.task_arguments import SecretAction
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Secret

# Registered task results that show whether a host was reachable over SSH.
_SSH_RESULT_VARIABLES = ("reachability_contact", "vault_server_state_result", "vault_server_report")


class Operation[Options: BaseOptions = Any](SecretAction[Options]):
    """Base class of an operation: reads its options, runs it, and keeps secrets out of what it returns.

    Attributes:
        variables: those of the task.
        login: the credentials in the environment, for the role `operator`. `LoginOptions` lets a task choose the role.
    """

    _requires_connection = False
    renews_lock = True  # while it runs, if the playbook holds the lock

    @abstractmethod
    def operate(self, options: Options) -> dict[str, Any]:
        """Run the operation.

        Returns:
            The result of the task. A failure has `failed` and `msg`.

        Raises:
            SecretsError: it failed; the message is for the operator.
        """

    def secrets(self, options: Options) -> Iterable[str]:
        """Return the secret option values that must be masked in the result."""
        del options
        return []

    @property
    def check_mode(self) -> bool:
        """Whether the task runs in check mode (--check)."""
        return bool(self._task.check_mode)

    @override
    def act(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Validate the options, call `operate`, and return its result with secrets masked."""
        _end_with_playbook()
        result: dict[str, Any] = {}
        self.variables = task_vars
        self.login = login = login_options.from_environment()
        options = self.read_options()
        self._secrets = {login.token, login.jwt, *self.secrets(options)} - {""}
        for secret in self._secrets:
            masking.register(secret)
        Secret.watchers.add(masking.register)  # for the tokens and shares that the operation gets later
        refused = False
        lock = self.variables.get(lock_renewal.VARIABLE, {}) if self.renews_lock else {}
        with contextlib.redirect_stderr(_Progress()), _raising_on_interrupt(), lock_renewal.renewing(lock, login):
            try:
                result |= self.operate(options)
            except SecretsError as error:
                result |= {"failed": True, "msg": str(error)}
                refused = True
            except Exception as error:  # catch everything, so that secrets in the message and traceback are masked below
                result |= {"failed": True, "msg": f"{type(error).__name__}: {error}", "exception": traceback.format_exc()}
        masked = self.masked(result)
        if refused and self._task.no_log:
            self.warn(masked["msg"])  # no_log hides the result, but the message of a SecretsError has no secret
        return masked

    def masked[Value](self, value: Value) -> Value:
        """Return a result, or a text that the operation prints, without the login and without `secrets`."""
        secrets = self._secrets | (self.login.agent.issued if self.login.agent else set())
        masked: Value = _mask_secrets(_to_builtin_types(value), sorted(secrets, key=len, reverse=True))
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

    @override
    def read_options(self) -> Options:
        """Return the options, with the values of the inventory for those that the task does not set."""
        declared = self.options_class()
        from_inventory = {
            option: self.variable(variable)
            for option, variable in declared.inventory_variables().items()
            if variable in self.variables
        }
        validator = ArgumentSpecValidator(declared.argument_spec())
        validated = validator.validate(_to_builtin_types(from_inventory | self._task.args))
        if validated.error_messages:
            raise AnsibleActionFail(f"{self._task.action}: {' '.join(validated.error_messages)}")
        values: dict[str, Any] = validated.validated_parameters
        if issubclass(declared, ClusterOptions):
            values["nodes"] = self.nodes(values["members"])
        if issubclass(declared, LoginOptions):
            values["login"] = self.login.with_role(values["login_role"])
        return declared.from_validated(values)

    def nodes(self, members: list[str] | None) -> list[NodeFields]:
        """Return how to reach these hosts, by default those of the group vault."""
        names = members or self.variables["groups"]["vault"]
        return [
            NodeFields(
                name=str(host["vault_node_id"]),
                url=str(host["vault_api_address"]),
                connect_address=str(host["vault_connect_address"]),
                lost=self.is_lost(name, host),
            )
            for name, host in zip(names, self.hosts(names), strict=True)
        ]

    def is_lost(self, name: str, host: Mapping[str, Any]) -> bool:
        """Return whether a host has dropped out of the play, or was unreachable for a task with `ignore_unreachable`."""
        left = name in self.variables.get("ansible_play_hosts_all", ()) and name not in self.variables["ansible_play_hosts"]
        return left or any(host.get(result, {}).get("unreachable") for result in _SSH_RESULT_VARIABLES)


def diff(before: object, after: object, header: str) -> dict[str, str]:
    """Return a diff in Ansible's format. Both values must be JSON-serialisable; None is shown as empty."""

    def text(value: object) -> str:
        return "" if value is None else json.dumps(value, indent=2, sort_keys=True) + "\n"

    return {"before": text(before), "after": text(after), "before_header": header, "after_header": header}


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

    @override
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
