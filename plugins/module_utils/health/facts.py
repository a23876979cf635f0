"""The input of the checks. The controller has the facts of all hosts. A node has only its own facts."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import NamedTuple, TypeVar, cast

from ..node import checker_reports
from ..node.deployed import Deployed, Recipients
from ..node.members import Member
from ..node.settings import changed_devices
from ..node.takeover import MISSED_ROTATION, Cause, Obstacle, Standby, obstacles
from ..node.takeover_record import Record
from ..node.updates import HostUpdates
from .model import Check, Result, Source
from .nodes import NOT_ASKED, UNSEALED, NodeStatus, active_index, node_status
from .reports import takeover
from .reports.backups import BackupReport, LimitsReport
from .reports.checker import CheckerReport, Hold
from .reports.host import Host, KeyFiles, System, Units
from .reports.state import NodeState

T = TypeVar("T")
# With `outdated_checkout`, this replaces the advice to apply the inventory.
UPDATE_CHECKOUT = "Update your checkout of the inventory, and run the status again."
_SLOW_SSH = re.compile("banner exchange|privilege escalation")  # timeouts after the host has accepted the connection


class Difference(NamedTuple):
    """A change that the configuration needs: an action such as `create`, and an object such as `policy:personal`."""

    action: str
    object_id: str

    def __str__(self) -> str:
        return f"{self.action} {self.object_id}"


@dataclass(frozen=True)
class ServiceFacts:
    """What is known about the service besides the state of each node. The reports in it are not parsed yet.

    Attributes:
        clocks: node → seconds that its clock is ahead of the controller's, and the possible error in seconds.
        clocks_error: why no clock could be read; empty if only the missing nodes did not respond.
        checkers: report of each checker; None if it gives none.
        backups: report of `secrets-backup status` for each host that was reached; None if it gives none.
        lock: message about the holder of the lock; empty if it is free; None if it could not be read.
        lock_error: why it could not be read although there is a login.
        inventory: who applied which commit of the inventory last; None if that was not read.
        outdated_checkout: a warning if this controller's inventory may lack what was applied last; otherwise empty.
        names: generic names in the inventory that checkers move.
        aliases: alias → its generic name, according to the inventory.
        drift: changes that would make the configuration match the inventory; None if it was not compared.
        configured_by: the release of this collection that last configured the service; empty if none is recorded;
            None if that was not read.
        drift_error: why it was not compared although there is a login.
        not_compared: a message for each part that the comparison left out.
        foreign: objects of the configuration that this project did not create.
        updates: host → its pending Debian updates; None if apt-get fails.
        grants: a message for each permission that was granted outside the inventory.
        blocked: `subject`, `by`, `since` and `why` of each blocked user.
        open_blocks: a message for each block that is not complete.
        parts: node, or name of another host → what `node.report.read` has returned there.
        away: for a node's own evaluation, the other nodes that are down or under maintenance.
        recipients: who must be able to decrypt new backups, according to the inventory; None if that is not known.
    """

    clocks: Mapping[str, tuple[float, float]] = field(default_factory=dict)
    clocks_error: str = ""
    checkers: Sequence[object] = ()
    backups: Mapping[str, object] = field(default_factory=dict)
    lock: str | None = None
    lock_error: str = ""
    inventory: str | None = None
    outdated_checkout: str = ""
    names: Sequence[str] = ()
    aliases: Mapping[str, str] = field(default_factory=dict)
    drift: Sequence[Difference] | None = None
    configured_by: str | None = None
    drift_error: str = ""
    not_compared: Sequence[str] = ()
    foreign: Sequence[str] = ()
    updates: Mapping[str, HostUpdates | None] = field(default_factory=dict)
    grants: Sequence[str] = ()
    blocked: Sequence[Mapping[str, str]] = ()
    open_blocks: Sequence[str] = ()
    parts: Mapping[str, Mapping[str, object]] = field(default_factory=dict)
    away: Collection[str] = ()
    recipients: Recipients | None = None


class Unreadable(NamedTuple):
    """A report that does not match its type: its name, its host if that is known, and the reason."""

    what: str
    host: str
    why: str


@dataclass(frozen=True)
class Facts(ServiceFacts):
    """The validated input of the health checks, with derived values that several of them use. See `parsing.parse`.

    Attributes:
        hosts: the nodes of the inventory.
        limits: host → the jobs that limit its disk usage.
        units: host → its systemd units.
        systems: host → its time service and log rotation.
        key_files: node → its unseal bundle and root token record.
        deployed: node → its backup recipients, and the revisions of its host secrets.
        outputs: see `printed`.
        unreadable: the reports that were left out.
    """

    hosts: Sequence[Host] = ()
    checkers: Sequence[CheckerReport | None] = ()
    backups: Mapping[str, BackupReport | None] = field(default_factory=dict)
    limits: Mapping[str, LimitsReport] = field(default_factory=dict)
    units: Mapping[str, Units] = field(default_factory=dict)
    systems: Mapping[str, System] = field(default_factory=dict)
    key_files: Mapping[str, KeyFiles] = field(default_factory=dict)
    deployed: Mapping[str, Deployed] = field(default_factory=dict)
    outputs: Mapping[str, Mapping[str, object]] = field(default_factory=dict)
    unreadable: Sequence[Unreadable] = ()

    @cached_property
    def states(self) -> dict[str, NodeState]:
        """The state of each node that was read."""
        return {str(host["node_id"]): host["state"] for host in self.hosts if host["state"]}

    @cached_property
    def members(self) -> dict[str, Member]:
        """The cluster state that each node of the inventory reports."""
        return {str(host["node_id"]): Member.from_node_state(host["node_id"], host["state"]) for host in self.hosts}

    @cached_property
    def nodes(self) -> list[NodeStatus]:
        """All nodes of the inventory, in its order."""
        missed = {obstacle.node: (MISSED_ROTATION,) for obstacle in self.obstacles if obstacle.cause is Cause.KEY}
        return [replace(node, restart_pending=missed.get(node.node, ()) + node.restart_pending) for node in self._nodes]

    @cached_property
    def obstacles(self) -> list[Obstacle]:
        """The reasons why standbys cannot become active."""
        printed = self.printed(takeover.SOURCE).items()
        copies = [copy for name, copy in printed if copy and abs(self.now(name) - copy["time"]) < takeover.FRESH]
        record = Record.from_text(max(copies, key=lambda copy: copy["time"])["record"]) if copies else Record()
        audit = next((member.audit for member in self.members.values() if member.active), {})
        standbys = [
            Standby(
                node.node,
                missed_rotation=node.node in record.missed,
                missing_key=self.members[node.node].missing_key,
                changed_audit=next(iter(changed_devices(audit, self.members[node.node].audit)), ""),
                behind=node.behind or 0,
            )
            for node in self._nodes
            if node.state == "standby"
        ]
        return obstacles(standbys)

    @cached_property
    def _nodes(self) -> list[NodeStatus]:
        newest = active_index(self.states, self.members)
        nodes = [node_status(host, self.members, list(self.members), newest, self.clocks) for host in self.hosts]
        return [replace(node, api_role=node.api_role or self._infer_role_from_checkers(node)) for node in nodes]

    @cached_property
    def down(self) -> list[NodeStatus]:
        """The nodes that do not serve, or could not be read."""
        return [node for node in self.nodes if node.state not in (*UNSEALED, NOT_ASKED)]

    @cached_property
    def has_leader(self) -> bool:
        """Whether a node that was read is active, or follows an active one."""
        return any(not member.sealed and (member.active or member.leader) for member in self.members.values())

    @cached_property
    def checker(self) -> CheckerReport | None:
        """The most reliable of the failover checkers' reports."""
        return checker_reports.freshest(self.checkers)

    @cached_property
    def maintenance(self) -> dict[str, Hold]:
        """Node → the maintenance hold of its site. Overdue holds are left out, because they may have been forgotten."""
        if not self.checker:
            return {}
        holds = {name: site["hold"] for name, site in self.checker["sites"].items() if site["hold"]}
        alarms = self.checker["alarms"]
        current = {site for site in holds if not any(alarm["key"] == f"hold {site}" for alarm in alarms)}
        return {node.node: holds[node.site] for node in self.nodes if node.site in current}

    def printed(self, source: Source[T]) -> dict[str, T | None]:
        """Return node → the parsed JSON output of the source's command; None if the command printed no JSON object."""
        outputs = self.outputs.get(source.name, {})
        return {node: cast("T | None", outputs[node]) for node in self.states if node in outputs}

    def now(self, node: str) -> float:
        """Return a node's clock at the time when its state was read, in seconds since the epoch."""
        return self.states[node]["time"]

    def _infer_role_from_checkers(self, node: NodeStatus) -> str:
        """Infer `active` or `standby` for a node whose SSH timed out, if the checkers report that it serves."""
        report = self.checker
        if not (report and report["names"] and node.site in report["sites"] and _SLOW_SSH.search(node.why)):
            return ""
        if not all(checker_reports.serves(report, node.site, name) for name in report["names"]):
            return ""
        others_follow = len(self.states) == len(self.members) - 1 and not any(
            member.active for member in self.members.values()
        )
        return "active" if others_follow else "standby"


@dataclass(frozen=True)
class Rule:
    """A function that evaluates some checks."""

    checks: tuple[Check, ...]
    apply: Callable[[Facts], Iterable[Result]]


def rule(*checks: Check) -> Callable[[Callable[[Facts], Iterable[Result]]], Rule]:
    """Mark a function as the rule for these checks. If it raises an exception, they are reported as not checked."""
    return lambda function: Rule(checks, function)
