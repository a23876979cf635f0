"""Compare the checkout with the inventory that was applied last, and record it."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.client import session
from ansible_collections.egi.secrets.plugins.module_utils.client.api import Api
from ansible_collections.egi.secrets.plugins.module_utils.client.nodes import active_node
from ansible_collections.egi.secrets.plugins.module_utils.client.server import Server
from ansible_collections.egi.secrets.plugins.module_utils.cluster import applied_inventory, checkout, lock
from ansible_collections.egi.secrets.plugins.module_utils.cluster.applied_inventory import SKIPPED, Decision, Record
from ansible_collections.egi.secrets.plugins.module_utils.errors import (
    NoLeaderError,
    NoLoginYetError,
    SecretsError,
    UnknownLeaderError,
)
from ansible_collections.egi.secrets.plugins.plugin_utils import arguments
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation

_TIMEOUT = 5.0  # seconds; the default of vault_cluster_request_timeout
_NOT_RECORDED = "The commit of your inventory was not recorded, so other operators get no warning if they lack it."
_NO_LOGIN = "It needs an operator's login: see docs/operator-shell.md."
_SHORT_REASONS: dict[type, str] = {
    NoLeaderError: "No active node was found.",
    NoLoginYetError: "The operators' login is not configured.",
}


class ActionModule(Operation):
    """See plugins/modules/applied_inventory.py."""

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Compare the checkout with the record, and warn, stop or record as `state` says."""
        # These are attributes, so that an error after the comparison, such as a failed logout, cannot cancel a stop.
        self.decision: Decision | None = None
        self.summary = ""
        try:
            if self.variables["groups"].get("vault"):  # an inventory of users' VMs or DNS servers needs no members
                self._run(options)
        except UnknownLeaderError as error:
            # The record is out of reach, but the checkout is from before a change of the members.
            self.decision = self.decision or Decision(str(error), outdated=True, stop=bool(self._required()))
        except (SecretsError, AnsibleError) as error:
            self.decision = self.decision or Decision(f"{SKIPPED} {_SHORT_REASONS.get(type(error), error)}")
        decision = self.decision or Decision()
        result = {"changed": False, "summary": self.summary, "outdated": decision.outdated, "message": decision.message}
        if decision.stop and options["state"] != "read":
            return result | {"failed": True, "msg": f"{decision.message} This run stops before it applies your checkout."}
        if decision.message:
            self.warn(decision.message)  # Ansible prints a warning only once, although each part of site.yml runs this task
        return result

    def _run(self, options: dict[str, Any]) -> None:
        directory = self._member_variable("inventory_dir")
        own = checkout.find(str(directory)) if directory else None
        if own is None:
            self.decision = Decision()
            if options["state"] != "read":
                return
        has_login = options["token"] or options["jwt"] or options["agent"]
        if not (has_login or self._required()):
            raise SecretsError(_NO_LOGIN)
        leader, health = active_node(self._connection_to_members(), patience=0.0)  # this can stop a run without a login too
        if not has_login:
            raise SecretsError(_NO_LOGIN)
        with session.as_operator(options, leader) as server:
            content = applied_inventory.read(server)
            self.summary = applied_inventory.describe(content)
            if own is None:
                return
            operators = self._member_variable("vault_config_operators") or []
            run = lock.this_run(
                server, {each.get("subject"): each.get("name") for each in operators if isinstance(each, dict)}
            )
            self.decision = applied_inventory.decide(content, own, run.operator, required=self._required())
            if self.decision.replace and options["state"] == "recorded" and not self.check_mode:
                self._record(server, own, run, health.second)

    def _record(self, server: Server, own: checkout.Checkout, run: lock.Run, now: int) -> None:
        try:
            with lock.held(server, run, now):
                # Another run may have written the record before this one got the lock.
                content = applied_inventory.read(server)
                self.decision = applied_inventory.decide(content, own, run.operator, required=self._required())
                if self.decision.replace:
                    applied_inventory.write(server, Record(own.commit, own.uncommitted, run.operator, now))
        except SecretsError as error:
            self.warn(f"{_NOT_RECORDED} {error}")

    def _required(self) -> bool | None:
        value = self._member_variable(applied_inventory.VARIABLE)
        return None if value is None else values.boolean(value)

    def _connection_to_members(self) -> list[Api]:
        try:
            nodes = self._nodes(self._member_variable("vault_cluster_hosts"))
        except KeyError as error:
            raise SecretsError(f"A member lacks the variable {error}.") from None
        ca_file = Path(self._member_variable("vault_cluster_ca_file") or "").expanduser()
        timeout = float(self._member_variable("vault_cluster_request_timeout") or _TIMEOUT)
        return arguments.connection({"nodes": nodes, "ca_file": str(ca_file), "timeout": timeout})

    def _member_variable(self, name: str) -> Any:  # noqa: ANN401
        """Return a variable as the members have it, or None. The task also runs on hosts that lack group_vars/vault."""
        if "vault" in self.variables.get("group_names", ()):
            return self.variable(name) if name in self.variables else None
        return self.hosts()[0].get(name)
