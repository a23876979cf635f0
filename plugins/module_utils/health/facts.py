"""What the checks judge. The controller has the facts of all hosts. A node has its own, like a status with --limit."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any

from ..node import checker_reports
from ..node.members import Member
from ..node.updates import HostUpdates
from .nodes import NOT_ASKED, UNSEALED, NodeStatus, active_index, node_status

_SLOW_SSH = re.compile("banner exchange|privilege escalation")  # timeouts after the host has accepted the connection


@dataclass(frozen=True)
class ServiceFacts:
    """What is known about the service besides the state of each node.

    Attributes:
        clocks: node → seconds that its clock is ahead of the controller's, and the possible error in seconds.
        clocks_error: why no clock could be read; empty if only the missing nodes did not answer.
        checkers: report of each checker; None if it gives none.
        backups: report of `secrets-backup status` for each host that was reached; None if it gives none.
        lock: sentence on the holder of the lock; empty if it is free; None if it could not be read.
        lock_error: why it could not be read although there is a login.
        names: generic names in the inventory that checkers move.
        aliases: alias → its generic name, by the inventory.
        drift: changes that would make the configuration match the inventory; None if it was not compared.
        drift_error: why it was not compared although there is a login.
        not_compared: a message for each part that the comparison left out.
        foreign: objects of the configuration that this project did not create.
        updates: host → what Debian wants to update there; None if apt-get fails.
        grants: a message for each right that was given outside the inventory.
        blocked: `subject`, `by`, `since` and `why` of each blocked person.
        open_blocks: a message for each block that is not complete.
        parts: node, or name of another host → what `node.report.read` has returned there.
        away: for a node's own evaluation, the other nodes that are down or under maintenance.
    """

    clocks: Mapping[str, tuple[float, float]] = field(default_factory=dict)
    clocks_error: str = ""
    checkers: Sequence[Mapping[str, Any] | None] = ()
    backups: Mapping[str, Mapping[str, Any] | None] = field(default_factory=dict)
    lock: str | None = None
    lock_error: str = ""
    names: Sequence[str] = ()
    aliases: Mapping[str, str] = field(default_factory=dict)
    drift: Sequence[str] | None = None
    drift_error: str = ""
    not_compared: Sequence[str] = ()
    foreign: Sequence[str] = ()
    updates: Mapping[str, HostUpdates | None] = field(default_factory=dict)
    grants: Sequence[str] = ()
    blocked: Sequence[Mapping[str, str]] = ()
    open_blocks: Sequence[str] = ()
    parts: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    away: Collection[str] = ()


@dataclass(frozen=True)
class Facts(ServiceFacts):
    """All facts, and what several checks derive from them.

    Attributes:
        hosts: for each node `node_id`, `site` and `state` (result of the module node_state, or None). If `state` is None,
            `missing` says how (unreachable, failed, not asked) and `why` says why. Otherwise `why` is the error of the
            module member_state, and `address_error` says why the members' addresses are not known; both may be missing.
            So may `api_role`.
    """

    hosts: Sequence[Mapping[str, Any]] = ()

    @cached_property
    def states(self) -> dict[str, Mapping[str, Any]]:
        """The state of each node that was read."""
        return {str(host["node_id"]): host["state"] for host in self.hosts if host["state"]}

    @cached_property
    def members(self) -> dict[str, Member]:
        """What each node of the inventory says about itself."""
        return {str(host["node_id"]): Member.from_node_state(host["node_id"], host["state"]) for host in self.hosts}

    @cached_property
    def nodes(self) -> list[NodeStatus]:
        """All nodes of the inventory, in its order."""
        newest = active_index(self.states, self.members)
        nodes = [node_status(host, self.members, list(self.members), newest, self.clocks) for host in self.hosts]
        return [replace(node, api_role=node.api_role or self._role_for_checkers(node)) for node in nodes]

    @cached_property
    def down(self) -> list[NodeStatus]:
        """The nodes that do not serve, or could not be read."""
        return [node for node in self.nodes if node.state not in (*UNSEALED, NOT_ASKED)]

    @cached_property
    def has_leader(self) -> bool:
        """Whether a node that was read is active, or follows an active one."""
        return any(not each.sealed and (each.active or each.leader) for each in self.members.values())

    @cached_property
    def checker(self) -> Mapping[str, Any] | None:
        """The most reliable report of a checker."""
        return checker_reports.freshest(self.checkers)

    @cached_property
    def maintenance(self) -> dict[str, Mapping[str, Any]]:
        """Node → the hold of its site. A hold that has lasted too long may be forgotten, so it excuses nothing."""
        holds, alarms = checker_reports.holds(self.checker), (self.checker or {}).get("alarms", ())
        current = {site for site in holds if not any(each.get("key") == f"hold {site}" for each in alarms)}
        return {node.node: holds[node.site] for node in self.nodes if node.site in current}

    def printed(self, subject: str) -> dict[str, Mapping[str, Any]]:
        """Return node → the object that the `Source` of a subject has printed there; empty if it printed none."""
        return {
            node: checker_reports.report_in(parts[subject]) or {} for node, parts in self.parts.items() if subject in parts
        }

    def now(self, node: str) -> float:
        """Return the time of a node that was read, in seconds since the epoch."""
        return float(self.parts[node]["state"]["time"])

    def _role_for_checkers(self, node: NodeStatus) -> str:
        """Return the role of a node that answers the controller too slowly, if its API works for the checkers."""
        report = self.checker
        if not (report and report["names"] and node.site in report["sites"] and _SLOW_SSH.search(node.why)):
            return ""
        if not all(checker_reports.serves(report, node.site, name) for name in report["names"]):
            return ""
        others_follow = len(self.states) == len(self.members) - 1 and not any(each.active for each in self.members.values())
        return "active" if others_follow else "standby"
