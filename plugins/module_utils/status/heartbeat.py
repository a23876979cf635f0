"""For whom a node calls a heartbeat URL. It applies the rules of the status to what that one node can see."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Any

from ..node.checker_reports import freshest, holds, report_in
from ..node.members import Member, cluster_problems
from ..node.pages import INDEX
from ..node.problems import node_todo
from ..node.unit_problems import steady_for, units_report
from ..node.updates import HostUpdates, overdue_todo
from ..programs.common.report import NO_ALERT, Todo
from .backups import backups_todo
from .clocks import clock_todo
from .limits import limits_todo
from .names import checkers_todo

OWN_JOB = "secrets-heartbeat.service"
# A heartbeat has only two states. These problems can last for days while the service is well, and would hide all others.
# Also, only the host of a rehearsal knows of it. One VO within its budget can make the room for backups low.
_NOT_SILENCING = ("SecretsOverBudget", "SecretsBackupRoomLow", "SecretsRestartPending", "SecretsRestoreNotRehearsed")


@dataclass(frozen=True)
class Peer:
    """What the API of another node answers.

    Attributes:
        sealed: None if it does not answer.
        clock: seconds that its clock is ahead of this node's, and the possible error in seconds.
    """

    sealed: bool | None = None
    clock: tuple[float, float] | None = None


@dataclass(frozen=True)
class View:
    """What a node sees.

    Attributes:
        node: its Raft node id.
        sites: Raft node id → site, of all members.
        parts: result of `node.report.read`.
        peers: the other members, by Raft node id.
        has_checker: a failover checker is installed here.
    """

    node: str
    sites: Mapping[str, str]
    parts: Mapping[str, Any]
    peers: Mapping[str, Peer]
    has_checker: bool


def in_maintenance(view: View) -> list[str]:
    """Return the nodes whose site has a hold or a booking with an end. Each node calls for them."""
    held = holds(freshest([report_in(view.parts["checker"])]))
    return [node for node, site in view.sites.items() if held.get(site, {}).get("until")]


def problems(view: View) -> list[Todo]:
    """Return why a node must not call its own URL. The absence of another node is left to that node's silence."""
    state, checker = view.parts["state"], report_in(view.parts["checker"])
    member, away = Member.from_node_state(view.node, state), _away(view, checker)
    if member.sealed or not member.leader:
        what = "does not answer" if not member.answers else "is sealed" if member.sealed else "knows no active node"
        return [Todo(f"The server on {view.node} {what}.", INDEX, NO_ALERT)]
    backups, units, updates = {view.node: report_in(view.parts["backups"])}, view.parts["units"], view.parts["updates"]
    others = units | {"faults": [each for each in units["faults"] if each["unit"] != OWN_JOB]}
    clocks = {name: peer.clock for name, peer in view.peers.items() if peer.clock and name not in away}
    members = cluster_problems([member], list(view.sites), all_unsealed=False, reported=away)
    todo = [
        *node_todo(view.node, state, has_checkers=view.has_checker),
        *(Todo(each, INDEX, NO_ALERT) for each in members),
        *units_report(view.node, others, steady_for([state])).todo,
        *clock_todo(clocks | {view.node: (0.0, 0.0)}),
        *backups_todo(backups, has_leader=True),
        *limits_todo(backups, has_leader=True),
        *overdue_todo([view.node] if HostUpdates.from_simulation(updates["stdout_lines"]).overdue else []),
        *_checker_todo(view, checker, away),
    ]
    return [each for each in todo if each.alert not in _NOT_SILENCING]


def _away(view: View, checker: Mapping[str, Any] | None) -> list[str]:
    """Return the peers that are held, or that are silent themselves.

    A peer whose checker still reports may only be cut off from users, and cannot see that. Then the others must be silent.
    """
    observers, held = (checker or {}).get("observers", {}), in_maintenance(view)

    def is_silent(name: str, peer: Peer) -> bool:
        return bool(peer.sealed) or (peer.sealed is None and not observers.get(view.sites[name], {}).get("fresh"))

    return [name for name, peer in view.peers.items() if name in held or is_silent(name, peer)]


def _checker_todo(view: View, checker: Mapping[str, Any] | None, away: Collection[str]) -> list[Todo]:
    if not view.has_checker:
        return []
    if checker is None:
        return [Todo(f"The checker on {view.node} gives no report.", INDEX, NO_ALERT)]
    down = [view.sites[name] for name in away]
    return checkers_todo([checker], list(checker["names"]), [view.sites[view.node]], down, has_leader=True)
