"""Compares the checkout with the inventory that was applied last, and records it."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.module_utils.common.polling import retry
from ansible_collections.egi.secrets.plugins.module_utils.errors import (
    NodeError,
    NoLeaderError,
    NoLoginYetError,
    RefusedError,
    SecretsError,
    UnknownLeaderError,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import declared_operators, used_files
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import connect_to
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.api.operator_login import Login
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import FORBIDDEN, Server
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import applied_inventory, checkout, lock, operator_record
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.applied_inventory import Decision, Record
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import backup_recipients

_ATTEMPTS = 5
_PATIENCE, _PAUSE = 3.0, 0.5  # seconds in which a failed read is repeated, and between its attempts
_TIMEOUT = 5.0  # seconds; the default of vault_cluster_request_timeout
_RESULT = "vault_config_applied_inventory"  # the variable in which playbooks register the result
_NOT_RECORDED = "The commit of your inventory was not recorded. Ask the other operators to run `git pull`."
_NO_LOGIN = "It needs an operator's login: see docs/playbooks.md."
_SHORT_REASONS: dict[type, str] = {
    NoLeaderError: "No active node was found.",
    NoLoginYetError: "The operators' login is not configured.",
}


class CheckoutCheck:
    """One comparison, for the actions applied_inventory and run_lock. The first describes the states and the result."""

    def __init__(self, task: Operation, state: str, *, locked: bool) -> None:
        """Prepare the comparison. `locked` says whether this run holds the lock, which proves that it has logged in."""
        self.task, self.variables, self.state = task, task.variables, state
        self.records = state == "recorded" and not task.check_mode
        # These are attributes, so that an error after the comparison, such as a failed logout, cannot cancel a stop.
        self.decision: Decision | None = None
        self.summary = ""
        self.own: checkout.Checkout | None = None
        self.required = True
        # Whether this run has logged in, or is about to create the operators' login.
        self.logs_in = locked
        self.damage = ""  # why git cannot read the repository
        self.returning = ""  # the message about removed operators in the inventory
        self.allowed = str(task.optional_variable(operator_record.OPTION) or "").split(",")
        self.admission = ""  # the warning about those of them that `allowed` lists
        self.facts: dict[str, Any] = {"compared": False, "removed_keys": [], "outdated_hosts": [], "problems": []}
        self.facts |= {"allowed_recipients": self.allowed, "removals_unknown": "Its check was skipped."}

    def run(self, login: Login) -> dict[str, Any]:
        """Compare the checkout with the record, and warn, stop or record as the state says."""
        try:
            if self.variables["groups"].get("vault"):  # an inventory of users' VMs or DNS servers needs no members
                self._run(login)
        except UnknownLeaderError as error:
            # The record is out of reach, but the checkout is from before a change of the members.
            self.decision = self.decision or Decision(str(error), outdated=True, stop=self.required)
        except (SecretsError, AnsibleError) as error:
            self.decision = self.decision or self._without_record(error)
            self.logs_in |= isinstance(error, NoLoginYetError)  # otherwise a first site.yml would stop halfway
        decision, uncommitted = self.decision or Decision(), self._uncommitted()
        if self.returning:
            decision = Decision(f"{decision.message} {self.returning}".strip(), outdated=True, stop=True)
        result = self.facts | {
            "changed": False,
            "summary": self.summary,
            "outdated": decision.outdated,
            "message": decision.message,
            "allowed_recipients": self.allowed if decision.stop else self.facts["allowed_recipients"],
        }
        stop = decision.message if decision.stop and self.state != "read" else ""
        if stop := stop or (uncommitted if self.records and self.logs_in else ""):
            return result | {"failed": True, "msg": f"{stop} This run stops before it applies your checkout."}
        why = self.facts["compared"] and self.facts["removals_unknown"]
        unknown = why and f"{operator_record.NOT_READ} {why}"
        for message in filter(None, [unknown, decision.message, uncommitted, self._not_compared(), self.admission]):
            self.task.warn(message)  # Ansible prints a warning only once, although each part of site.yml runs this task
        return result

    def _without_record(self, error: Exception) -> Decision:
        """Return the decision of a task that has not read the records."""
        for host in self.variables["groups"].get("all", ()):
            earlier = self.variables["hostvars"][host].get(_RESULT, {})
            if earlier.get("compared"):
                self.facts = {name: earlier[name] for name in self.facts}
                return Decision()
        why = _SHORT_REASONS.get(type(error), str(error))
        if not self.facts["compared"]:
            self.facts["removals_unknown"] = why
        if self.logs_in:
            return applied_inventory.in_doubt(f"{why.rstrip('.')}.", required=self.required)
        return applied_inventory.skipped(why, required=self.required)

    def _run(self, login: Login) -> None:
        required = self._member_variable(applied_inventory.VARIABLE)
        self.required = required is None or values.boolean(required)
        has_login = login.has_credentials
        try:
            checkouts = used_files.checkouts(self.task)
        except checkout.GitError as error:
            checkouts, self.damage = [], str(error)
        if checkouts:
            self.own = checkouts[0]
        elif not (self.damage or has_login):
            # Only a record shows that the operators use git, so a skipped check is not reported.
            self.decision = Decision(self._not_in_git())
            return
        if not (has_login or self.required):
            return
        leader, health = active_node(self._connection_to_members(), patience=0.0)  # this can stop a run without a login too
        if not has_login:
            raise SecretsError(_NO_LOGIN)
        declared = declared_operators.read(
            self._member_variable("vault_config_operators"), self._member_variable("vault_cluster_operators")
        )
        with session.as_operator(login, leader) as server:
            operator = self._operator(server, declared)
            _briefly(lambda: self._compare_and_record(server, checkouts, declared, operator, health.second))
            if self.decision == Decision() and not checkouts:
                self.decision = Decision(self._not_in_git())

    def _operator(self, server: Server, declared: operator_record.Declared) -> str:
        """Return the name of the operator of this run, and note whether the server accepts the token."""
        held, self.logs_in = self.logs_in, True
        try:
            return _briefly(lambda: lock.this_run(server, declared.subjects).operator)
        except RefusedError as error:
            self.logs_in = held or error.status != FORBIDDEN  # VAULT_TOKEN has expired
            raise

    def _compare_and_record(
        self, server: Server, checkouts: list[checkout.Checkout], declared: operator_record.Declared, operator: str, now: int
    ) -> None:
        for _ in range(_ATTEMPTS):  # compare again if another run has written a record meanwhile
            content, version = applied_inventory.read(server)
            try:
                (stored, stored_version), unknown = _briefly(lambda: operator_record.read(server)), operator_record.DAMAGED
            except NodeError as error:
                stored, stored_version, unknown = None, 0, str(error)
            admitted = operator_record.admitted_subjects(server)
            known = stored or operator_record.empty()
            found = operator_record.returning(known, declared, admitted)
            self.returning = operator_record.refusal(found, self.allowed)
            if found and not self.returning:
                self.admission = f"{operator_record.OPTION} brings back {'; and '.join(found.values())}."
            self.summary = applied_inventory.describe(content)
            own = self.own = applied_inventory.choose(checkouts, content)
            if why := self.damage:
                self.decision = applied_inventory.in_doubt(f"{why.rstrip('.')}.", required=self.required, replace=True)
            else:
                self.decision = applied_inventory.decide(content, own, operator, required=self.required)
            new = operator_record.updated(known, declared, admitted, self.variables["groups"]["vault"], by=operator, now=now)
            missing_files = (
                declared.missing_files if new["keys"] else {}
            )  # a service without any PGP key has nothing to lose
            self.facts = {
                "compared": True,
                "removed_keys": [*new["removed_keys"]],
                "outdated_hosts": new["outdated_hosts"],
                "problems": [backup_recipients.missing_file(*each) for each in missing_files.items()],
                "allowed_recipients": self._share_holders() if stored else self.allowed,
                "removals_unknown": "" if stored else unknown,
            }
            if not self.records or self.returning or self.decision.stop or self._uncommitted():
                return
            try:
                if stored and not self._record_operators(server, stored, new, stored_version):
                    continue
                if not (own and self.decision.replace):
                    return
                if applied_inventory.write(server, Record(own.commit, own.uncommitted, operator, now), version):
                    return
            except SecretsError as error:  # this run may be the one that frees a full disk
                self.task.warn(f"{_NOT_RECORDED} {error}")
                return
        self.facts["removals_unknown"] = "Other runs keep replacing it."
        self.decision = applied_inventory.in_doubt("Other runs keep replacing the record.", required=self.required)

    def _record_operators(
        self, server: Server, stored: operator_record.Record, new: operator_record.Record, version: int
    ) -> bool:
        """Write the record, unless another run has replaced it. A removal that is not recorded fails the run at its end."""
        try:
            return new == stored or operator_record.write(server, new, version)
        except SecretsError as error:
            if any(new[field].keys() - stored[field].keys() for field in ("removed_subjects", "removed_keys")):
                self.facts["problems"].append(f"{operator_record.NOT_RECORDED} {error} Correct that, and run this again.")
            raise

    def _share_holders(self) -> list[str]:
        return list(declared_operators.by_name(self._member_variable("vault_cluster_operators"), "pgp_key_file"))

    def _uncommitted(self) -> str:
        return applied_inventory.uncommitted_message(self.own) if self.own and self.required else ""

    def _not_compared(self) -> str:
        return applied_inventory.outside_message(self.own) if self.own and self.required else ""

    def _not_in_git(self) -> str:
        return applied_inventory.NOT_IN_GIT if self.required and self.state != "read" else ""

    def _connection_to_members(self) -> list[Api]:
        try:
            nodes = self.task.nodes(self._member_variable("vault_cluster_hosts"))
        except KeyError as error:
            raise SecretsError(f"A member lacks the variable {error}.") from None
        ca_file = Path(self._member_variable("vault_cluster_ca_file") or "").expanduser()
        timeout = float(self._member_variable("vault_cluster_request_timeout") or _TIMEOUT)
        return connect_to(nodes, str(ca_file), timeout)

    def _member_variable(self, name: str) -> Any:  # noqa: ANN401
        """Return a variable as the members have it, or None. The task also runs on hosts that lack group_vars/vault."""
        if "vault" in self.variables.get("group_names", ()):
            return self.task.variable(name) if name in self.variables else None
        return self.task.hosts()[0].get(name)


def _briefly[Result](read: Callable[[], Result]) -> Result:
    """Return the result of requests, and repeat them for a short time if the node fails."""

    def is_temporary(error: Exception) -> bool:
        return error.status != FORBIDDEN if isinstance(error, RefusedError) else isinstance(error, NodeError)

    return retry(read, is_temporary, timeout=_PATIENCE, pause=_PAUSE)
