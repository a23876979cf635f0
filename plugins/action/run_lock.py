"""Take, renew or release the lock of a run that changes the service."""

from __future__ import annotations

from dataclasses import asdict
from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils import arguments
from ansible_collections.egi.secrets.plugins.module_utils.cluster import active_node
from ansible_collections.egi.secrets.plugins.module_utils.errors import LockedError, SecretsError
from ansible_collections.egi.secrets.plugins.module_utils.operate import controller, lock, session
from ansible_collections.egi.secrets.plugins.module_utils.raft import ELECTION
from ansible_collections.egi.secrets.plugins.module_utils.reconcile.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation


class ActionModule(Operation):
    """See plugins/modules/run_lock.py."""

    def operate(self, given: dict[str, Any]) -> dict[str, Any]:
        """Run the operation."""
        kept = given["kept"]
        try:
            outcome = {"held": self._take, "released": self._release, "read": self._read}[given["state"]](given)
        except SecretsError as error:
            # A run that held the lock may hold it still, and must try to release it.
            told = {"held": kept > 0, "version": kept, "until": 0, "messages": []}
            return {"failed": True, "msg": str(error), **told}
        return {
            "changed": outcome.before != outcome.after,
            "held": outcome.version > 0,
            "version": outcome.version,
            "until": outcome.until,
            "messages": list(outcome.messages),
            "diff": arguments.diff(_shown(outcome.before), _shown(outcome.after), "lock"),
        }

    def _take(self, given: dict[str, Any]) -> lock.LockResult:
        try:
            # Without an active node the first ceremony and unsealing go on at once, without the lock.
            leader, health = active_node(arguments.connection(given), ELECTION if given["kept"] else 0.0)
            with session.as_operator(given, leader) as server:
                return lock.take(
                    server,
                    _this_run(given, server),
                    health.second,
                    lease=given["lease"],
                    kept=given["kept"],
                    take_over=given["take_over"],
                    ended=controller.ended,
                    check_mode=self.check_mode,
                )
        except LockedError:
            raise
        except SecretsError as error:
            if given["kept"]:
                raise LockedError(
                    f"The lock cannot be renewed, so this run stops before its next change: {error} Run it again: it "
                    "continues where it stopped."
                ) from None
            if given["required"]:
                raise LockedError(
                    f"The lock cannot be taken, so nothing was changed: {error} Where permission is denied: a VAULT_TOKEN "
                    "is used before OIDC_ACCESS_TOKEN, also when it has expired (unset VAULT_TOKEN). Otherwise run "
                    "playbooks/deploy/config.yml, which writes the operators' policy."
                ) from None
            sentence = f"This run works without a lock. Another one may run at the same time: {error}"
            return lock.LockResult(messages=(sentence,))

    def _read(self, given: dict[str, Any]) -> lock.LockResult:
        leader, health = active_node(arguments.connection(given), patience=0.0)
        with session.as_operator(given, leader) as server:
            lease = lock.read(server).lease
        sentence = lock.describe(lease, health.second)
        return lock.LockResult(before=lease, after=lease, messages=(sentence,))

    def _release(self, given: dict[str, Any]) -> lock.LockResult:
        try:
            leader, _ = active_node(arguments.connection(given), patience=0.0)
            with session.as_operator(given, leader) as server:
                return lock.release(server, _this_run(given, server), check_mode=self.check_mode)
        except SecretsError as error:
            sentence = f"The lock could not be released. It expires after {given['lease']} s: {error}"
            return lock.LockResult(messages=(sentence,))


def _this_run(given: dict[str, Any], server: Server) -> lock.Run:
    login = str((server.read("auth/token/lookup-self") or {}).get("display_name") or "somebody")
    process, playbook = controller.current()
    return lock.Run(str(given["people"].get(login.removeprefix("jwt-")) or login), playbook, process)


def _shown(lease: lock.Lease | None) -> dict[str, Any] | None:
    return asdict(lease) if lease else None
