"""Summarises the state of each node, for its row in the status table."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ..common.quorum import failure_tolerance
from ..node.members import Member, voter_problems
from .reports.host import Host
from .reports.state import Authority, Certificate, NodeState

UNSEALED = ("active", "standby")
NOT_ASKED = "not asked"


@dataclass(frozen=True)
class NodeStatus:
    """The state of a node. None means unknown.

    Attributes:
        node: Raft node id.
        site: name of its site.
        state: active, standby, sealed, not joined, stopped, crashed, damaged, no answer, unreachable, failed or not asked.
        why: reason if it is crashed, damaged, unreachable or failed; otherwise empty.
        version: version of the running server.
        up: seconds since the server started.
        voter: it is a voter of Raft.
        behind: number of Raft entries that it is behind the active node.
        clock: seconds that its clock is ahead of the controller's, and the possible error in seconds.
        tls_days: days until the served certificate expires; None if no listener responds.
        disk_free: free space in percent, in the fuller of the filesystems of the data and the audit log.
        audit_age: seconds since the last entry in the audit file.
        restart_pending: reasons for a pending restart.
        api_role: the role that its API reports: active, standby, sealed or uninitialised; empty without a response.
        deployed_with: version of this collection that deployed it; empty if none is recorded.
    """

    node: str
    site: str
    state: str
    why: str = ""
    version: str | None = None
    up: float | None = None
    voter: bool | None = None
    behind: int | None = None
    clock: tuple[float, float] | None = None
    tls_days: float | None = None
    disk_free: float | None = None
    audit_age: float | None = None
    restart_pending: tuple[str, ...] = ()
    api_role: str = ""
    deployed_with: str | None = None

    @property
    def serves(self) -> bool:
        """Whether the node is known to be unsealed. If SSH fails, the role that its API reports is used."""
        return self.state in UNSEALED or (self.state in ("unreachable", "failed") and self.api_role in UNSEALED)


def active_index(states: Mapping[str, NodeState], members: Mapping[str, Member]) -> int | None:
    """Return the Raft index of the active node; None if there is not exactly one."""
    indexes = [_applied_index(states[name]) for name, member in members.items() if member.active]
    return indexes[0] if len(indexes) == 1 else None


def _applied_index(state: NodeState) -> int | None:
    return state["server"].get("applied_index") if state["server"] else None


def node_status(
    host: Host,
    members: Mapping[str, Member],
    expected: Sequence[str],
    newest: int | None,
    clocks: Mapping[str, tuple[float, float]],
) -> NodeStatus:
    """Return the state of an item of `Facts.hosts`. `newest` is the result of `active_index`."""
    name, site, state, api_role = str(host["node_id"]), str(host["site"]), host["state"], str(host.get("api_role", ""))
    if not state:
        state_name, why = str(host.get("missing") or "unreachable"), str(host.get("why") or "")
        return NodeStatus(name, site, state_name, why, voter=_is_voter(name, members, expected), api_role=api_role)
    process = state["process"]
    served = first_to_expire(served_by(state))
    free = [filesystem["free_percent"] for filesystem in state["filesystems"].values() if filesystem]
    written = [audit["modified"] for audit in state["audit"].values() if audit]
    index, state_name = _applied_index(state), _state_name(members[name], running=bool(state["running"]))
    broken = state.get("damage")
    return NodeStatus(
        node=name,
        site=site,
        state=broken["kind"] if broken else state_name,
        why=broken["why"] if broken else "",
        version=state["versions"]["running"],
        up=state["time"] - process["started"] if process else None,
        voter=_is_voter(name, members, expected),
        # Clamp to 0, because a node that was read after the active one may seem to be ahead of it.
        behind=None if index is None or newest is None or state_name not in UNSEALED else max(0, newest - index),
        clock=clocks.get(name),
        tls_days=round(days_left(served, state["time"]), 1) if served else None,
        disk_free=min(free, default=None),
        audit_age=round(state["time"] - max(written), 1) if written else None,
        restart_pending=tuple(state["restart_pending"]),
        api_role=api_role,
        deployed_with=state.get("deployed_with"),
    )


def _is_voter(name: str, members: Mapping[str, Member], expected: Sequence[str]) -> bool | None:
    """Return whether a node votes. Without a token this is known only if all members vote, see members.voter_problems."""
    autopilot = next((member.autopilot for member in members.values() if member.active and member.autopilot), None)
    if autopilot is None:
        return None
    if name not in autopilot.nodes:
        return False
    size = len(autopilot.nodes)
    complete = size == len(expected) and not voter_problems(autopilot, expected)
    return True if complete or autopilot.failure_tolerance == failure_tolerance(size, size) else None


def _state_name(member: Member, *, running: bool) -> str:
    if not running:
        return "stopped"
    if not member.responds:
        return "no answer"
    if not member.initialized:
        return "not joined"
    if member.sealed:
        return "sealed"
    return "active" if member.active else "standby"


def served_by(state: NodeState) -> list[Certificate]:
    """Return the certificates that a node's listeners serve.

    For the certificate on disk, use the earliest expiry in its chain file, because an intermediate may expire first.
    """
    file = state["tls"]["file"]
    served = [listener["certificate"] for listener in state["tls"]["listeners"] if listener["certificate"]]
    return [file if file and file["sha256"] == certificate["sha256"] else certificate for certificate in served]


def first_to_expire(certificates: Sequence[Certificate]) -> Certificate | None:
    """Return the certificate that expires first."""
    return min(certificates, key=lambda certificate: float(certificate["not_after_seconds"]), default=None)


def days_left(certificate: Certificate | Authority, now: float) -> float:
    """Return in how many days a certificate expires.

    Args:
        certificate: with `not_after_seconds`, since the epoch.
        now: seconds since the epoch.
    """
    return (float(certificate["not_after_seconds"]) - now) / 86_400
