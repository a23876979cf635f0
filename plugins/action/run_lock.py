"""Take, renew or release the lock of a run that changes the service."""

from dataclasses import asdict
from typing import Any, Literal, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import (
    LockedError,
    NoLeaderError,
    NoLoginYetError,
    RefusedError,
    SecretsError,
)
from ansible_collections.egi.secrets.plugins.module_utils.raft import ELECTION
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import lock_renewal, older_controller, terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation, diff
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, LoginOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import FORBIDDEN, NOT_FOUND
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import lock, lock_owner
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import ledger
lazy from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.checkout_check import CheckoutCheck

_BRIEFLY = 1.0  # seconds to wait for a sealed cluster. Any patience above 0 also waits for a long takeover


class Options(ClusterOptions, LoginOptions):
    state: Literal["held", "released", "read"] = "held"
    lease: int = 600
    kept: int = 0
    required: bool = True
    take_over: str = ""
    people: dict[str, str] = {}
    checkout: Literal["ignored", "recorded"] = "ignored"

    def renewal(self) -> lock_renewal.Renewal:
        """Return what a later operation needs to renew the lock."""
        return {
            "nodes": self.nodes,
            "ca_file": self.ca_file,
            "timeout": self.timeout,
            "login_role": self.login_role,
            "lease": self.lease,
            "people": self.people,
        }


class ActionModule(Operation[Options]):
    """The manual names this action, so plugins/modules/run_lock.py documents it."""

    renews_lock = False  # a renewal in the background would conflict with its own writes

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        """Take, release or read the lock, depending on `state`."""
        kept = options.kept
        try:
            outcome = {"held": self._take, "released": self._release, "read": self._read}[options.state](options)
        except SecretsError as error:
            # If this run held the lock before the error, report it as still held, so that the run tries to release it.
            lock_state = {"held": kept > 0, "version": kept, "until": 0, "messages": []}
            return {"failed": True, "msg": str(error), **lock_state}
        # Ansible prints a warning only once, although every play in site.yml takes the lock.
        show = self.warn if options.state == "held" else terminal.say
        for message in outcome.messages:
            show(message)
        result = {
            "changed": outcome.before != outcome.after,
            "held": outcome.version > 0,
            "version": outcome.version,
            "until": outcome.until,
            "messages": list(outcome.messages),
            "diff": diff(_lease_as_result(outcome.before), _lease_as_result(outcome.after), "lock"),
            **({lock_renewal.KEY: options.renewal()} if outcome.version else {}),
        }
        if options.state == "held" and options.checkout == "recorded":
            result |= self._record_checkout(options, locked=outcome.version > 0)
        return result

    def _record_checkout(self, options: Options, *, locked: bool) -> dict[str, Any]:
        try:
            checked = CheckoutCheck(self, "recorded", locked=locked).run(options.login)
        except Exception as error:  # the result must have the lock after any error, so that the run releases it
            return {"failed": True, "msg": f"The checkout cannot be checked. {type(error).__name__}: {error}"}
        return {"checkout": checked} | {key: checked[key] for key in ("failed", "msg") if key in checked}

    def _take(self, options: Options) -> lock.LockResult:
        try:
            # The first key ceremony and unsealing have no active node, and should continue immediately without the lock.
            patience = ELECTION if options.kept else _BRIEFLY if options.required else 0.0
            leader, health = active_node(options.connect(), patience)
            with session.as_operator(options.login, leader) as server:
                deployed = "" if options.kept else ledger.configured_by(server)
                if refusal := older_controller.refusal(deployed, self.variables, self._templar.template):
                    raise LockedError(refusal)
                return lock.take(
                    server,
                    lock.this_run(server, options.people),
                    health.second,
                    lease=options.lease,
                    kept=options.kept,
                    take_over=options.take_over,
                    ended=lock_owner.ended,
                    check_mode=self.check_mode,
                )
        except LockedError:
            raise
        except SecretsError as error:
            if options.kept:
                if not options.required and options.login.agent_problem:
                    message = f"The lock cannot be renewed, so do not start another run. {error}"
                    return lock.LockResult(version=options.kept, messages=(message,))
                raise LockedError(
                    f"The lock cannot be renewed, so this run stops before its next change: {error} Run it again: it "
                    "continues where it stopped."
                ) from None
            if isinstance(error, NoLoginYetError):
                if not options.required:
                    return lock.LockResult()  # continue unlocked: a new cluster has no operator login or lock mount yet
                raise
            if options.required:
                raise LockedError(
                    f"The lock cannot be taken, so nothing was changed: {error}{_error_hint(error, options)}"
                ) from None
            why = "No node is active." if type(error) is NoLeaderError else error
            return lock.LockResult(messages=(f"This run works without a lock, so do not start another one. {why}",))

    def _read(self, options: Options) -> lock.LockResult:
        leader, health = active_node(options.connect(), patience=0.0)
        with session.as_operator(options.login, leader) as server:
            stored = lock.read(server)
        message = lock.describe(stored, health.second)
        return lock.LockResult(before=stored.lease, after=stored.lease, messages=(message,))

    def _release(self, options: Options) -> lock.LockResult:
        try:
            leader, _ = active_node(options.connect(), patience=0.0)
            with session.as_operator(options.login, leader) as server:
                return lock.release(server, lock.this_run(server, options.people), check_mode=self.check_mode)
        except SecretsError as error:
            message = f"The lock could not be released. It expires after {options.lease} s: {error}"
            return lock.LockResult(messages=(message,))


def _error_hint(error: SecretsError, options: Options) -> str:
    """Return the remedy for a denied request or a missing mount. Other errors get no additional advice."""
    if not isinstance(error, RefusedError) or error.status not in (FORBIDDEN, NOT_FOUND):
        return ""
    configure = "egi.secrets.deploy.config, which writes the operators' policy and creates the lock's mount."
    if error.status == FORBIDDEN and options.login.token:
        return (
            " VAULT_TOKEN takes precedence over access tokens. If it has expired, run `unset VAULT_TOKEN`. "
            f"Otherwise run {configure}"
        )
    return f" Run {configure}"


def _lease_as_result(lease: lock.Lease | None) -> dict[str, Any] | None:
    return asdict(lease) if lease else None
