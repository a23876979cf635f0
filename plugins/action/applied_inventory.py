"""Compare the checkout with the inventory that was applied last, and record it."""

from __future__ import annotations

from pathlib import Path
from typing import Any, ClassVar

from ansible.errors import AnsibleError

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.api import session
from ansible_collections.egi.secrets.plugins.module_utils.api.api import Api
from ansible_collections.egi.secrets.plugins.module_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.module_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.module_utils.cluster import applied_inventory, checkout, lock
from ansible_collections.egi.secrets.plugins.module_utils.cluster.applied_inventory import Decision, Record
from ansible_collections.egi.secrets.plugins.module_utils.errors import (
    NoLeaderError,
    NoLoginYetError,
    SecretsError,
    UnknownLeaderError,
)
from ansible_collections.egi.secrets.plugins.plugin_utils import arguments, inventory_sources, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.operation import Operation

_ATTEMPTS = 5
_TIMEOUT = 5.0  # seconds; the default of vault_cluster_request_timeout
_NOT_RECORDED = "The commit of your inventory was not recorded. Ask the other operators to run `git pull`."
_NO_LOGIN = "It needs an operator's login: see docs/playbooks.md."
_SHORT_REASONS: dict[type, str] = {
    NoLeaderError: "No active node was found.",
    NoLoginYetError: "The operators' login is not configured.",
}


class ActionModule(Operation):
    """Compare the checkout with the inventory that was applied last, and record it.

    The cluster stores the git commit of the inventory that was applied last. It checks that the HEAD of your checkout
    contains that commit. See docs/runbooks/checkouts.md. Without a login or an active node, it warns that the check was
    skipped. If `egi_secrets_require_current_inventory` is false, it never fails. Runs on the controller, with the variables
    of the group `vault`. Set `run_once`. It never reports a change.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.LOGIN,
        # `read` only warns.
        # `checked` fails instead, if the checkout is behind, or may lack the changes that were applied last.
        # `recorded` also fails if the checkout has uncommitted changes, except in check mode. It then records the checkout.
        "state": {"type": "str", "choices": ["read", "checked", "recorded"], "default": "recorded"},
    }

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Compare the checkout with the record, and warn, stop or record as `state` says."""
        self.records = options["state"] == "recorded" and not self.check_mode
        # These are attributes, so that an error after the comparison, such as a failed logout, cannot cancel a stop.
        self.decision: Decision | None = None
        self.summary = ""
        self.own: checkout.Checkout | None = None
        self.required = True
        self.logs_in = False  # whether this run has logged in, or is about to create the operators' login
        try:
            if self.variables["groups"].get("vault"):  # an inventory of users' VMs or DNS servers needs no members
                self._run(options)
        except UnknownLeaderError as error:
            # The record is out of reach, but the checkout is from before a change of the members.
            self.decision = self.decision or Decision(str(error), outdated=True, stop=self.required)
        except (SecretsError, AnsibleError) as error:
            self.logs_in |= isinstance(error, NoLoginYetError)  # otherwise a first site.yml would stop halfway
            why = _SHORT_REASONS.get(type(error), str(error))
            self.decision = self.decision or applied_inventory.skipped(why, required=self.required)
        decision, uncommitted = self.decision or Decision(), self._uncommitted()
        result = {"changed": False, "summary": self.summary, "outdated": decision.outdated, "message": decision.message}
        stop = decision.message if decision.stop and options["state"] != "read" else ""
        if stop := stop or (uncommitted if self.records and self.logs_in else ""):
            return result | {"failed": True, "msg": f"{stop} This run stops before it applies your checkout."}
        for message in filter(None, [decision.message, uncommitted]):
            self.warn(message)  # Ansible prints a warning only once, although each part of site.yml runs this task
        return result

    def _run(self, options: dict[str, Any]) -> None:
        required = self._member_variable(applied_inventory.VARIABLE)
        self.required = required is None or values.boolean(required)
        has_login = options["token"] or options["jwt"] or options["agent"]
        checkouts, damage = self._checkouts()
        if checkouts:
            self.own = checkouts[0]
        elif not damage:
            # Only a record shows that the operators use git, so a skipped check is not reported.
            self.decision = Decision(self._not_in_git(options))
            if not has_login:
                return
        if not (has_login or self.required):
            return
        leader, health = active_node(self._connection_to_members(), patience=0.0)  # this can stop a run without a login too
        if not has_login:
            raise SecretsError(_NO_LOGIN)
        with session.as_operator(options, leader) as server:
            operators = self._member_variable("vault_config_operators") or []
            people = {each.get("subject"): each.get("name") for each in operators if isinstance(each, dict)}
            operator = lock.this_run(server, people).operator  # this fails for an expired token
            self.logs_in = True
            try:
                self._compare_and_record(server, checkouts, operator, health.second)
            except SecretsError as error:
                damage = damage or str(error)
            if damage:
                self.decision = applied_inventory.in_doubt(f"{damage.rstrip('.')}.", required=self.required)
            elif self.decision == Decision() and not checkouts:
                self.decision = Decision(self._not_in_git(options))

    def _compare_and_record(self, server: Server, checkouts: list[checkout.Checkout], operator: str, now: int) -> None:
        for _ in range(_ATTEMPTS):  # compare again if another run has written the record meanwhile
            content, version = applied_inventory.read(server)
            self.summary = applied_inventory.describe(content)
            own = self.own = applied_inventory.choose(checkouts, content)
            self.decision = applied_inventory.decide(content, own, operator, required=self.required)
            if not (own and self.decision.replace and self.records) or self._uncommitted():
                return
            try:
                if applied_inventory.write(server, Record(own.commit, own.uncommitted, operator, now), version):
                    return
            except SecretsError as error:  # this run may be the one that frees a full disk
                self.warn(f"{_NOT_RECORDED} {error}")
                return
        raise SecretsError("Other runs keep replacing the record. Run this again")

    def _uncommitted(self) -> str:
        return applied_inventory.uncommitted_message(self.own) if self.own and self.required else ""

    def _not_in_git(self, options: dict[str, Any]) -> str:
        return applied_inventory.NOT_IN_GIT if self.required and options["state"] != "read" else ""

    def _checkouts(self) -> tuple[list[checkout.Checkout], str]:
        """Return the checkouts of the inventory, or else why git cannot read its repository."""
        first = self._member_variable("inventory_file")
        names = [*filter(None, [first]), *(self.variables.get("ansible_inventory_sources") or ())]
        sources = [Path(name) for name in names]
        files = inventory_sources.files(sources, self.variables["groups"], self._loader)
        try:
            return checkout.find_all(inventory_sources.directories(sources), files), ""
        except checkout.GitError as error:
            return [], str(error)

    def _connection_to_members(self) -> list[Api]:
        try:
            nodes = self.nodes(self._member_variable("vault_cluster_hosts"))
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
