"""Reads the members of Raft from the cluster and removes one. The decisions are in membership.py."""

import time
from collections.abc import Sequence
from dataclasses import dataclass, replace

from ...module_utils.common.polling import poll
from ...module_utils.errors import LeadershipError, MembershipError
from ...module_utils.node import pages
from ...module_utils.raft import Peer
from ..api import session
from ..api.api import Api
from ..api.nodes import active_node, applied_indexes, observe_nodes
from ..api.operator_login import Login
from ..api.server import Server
from ..waiting import Wait
from . import leadership, standbys
from .health import AUTOPILOT
from .membership import DEAD, Host, Kind, Request, Step, next_step, notes, peers_of, plan

_PAUSE = 0.3
_COMMIT_WAIT = 15.0  # seconds for Raft to commit a removal
# Seconds to wait before confirming that a member is dead. A newly elected node briefly reports all others as unhealthy.
_RECHECK_DELAY = 10.0
_CONFIGURATION = "sys/storage/raft/configuration"


@dataclass(frozen=True)
class Inputs:
    """The inputs of a membership change.

    Attributes:
        login: that of an operator.
        apis: APIs of the hosts in the inventory's group vault, and of those that leave it.
        hosts: those of the group vault. Their roles are read from the APIs.
        request: what the operator asks for.
    """

    login: Login
    apis: list[Api]
    hosts: Sequence[Host]
    request: Request


@dataclass(frozen=True)
class Plan:
    """The changes that will be made.

    Attributes:
        steps: all steps; see `membership.plan`.
        notes: the parts of the request that are skipped, a message each.
        peers: Raft node ids of all members of Raft.
    """

    steps: Sequence[Step]
    notes: Sequence[str]
    peers: Sequence[str]


def make_plan(inputs: Inputs, patience: float) -> Plan:
    """Return the plan, after waiting for problems that may disappear by themselves.

    Args:
        inputs: the inputs of the membership change.
        patience: seconds to wait at most.

    Raises:
        ReconcileError: there is no login, or it was refused.
    """
    wait = Wait(patience)
    with session.ActiveNode(inputs.login) as active:
        while True:
            hosts, peers = _read(inputs, active)
            steps = plan(hosts, peers, inputs.request)
            if steps[-1].kind is not Kind.WAIT or active.login_expired or wait.is_over(str(active.refusal or steps[-1].why)):
                if peers is None and active.refusal is not None:
                    raise active.refusal
                return Plan(steps, notes(hosts, peers, inputs.request), [peer.name for peer in peers or ()])
            time.sleep(_PAUSE)


def remove_member(inputs: Inputs, name: str) -> None:
    """Remove a member from Raft, if that is still the next step of the plan. If the member is active, it steps down first.

    Args:
        inputs: the inputs of the membership change.
        name: Raft node id of the member.

    Raises:
        MembershipError: something else must be done first, or the member is still there afterwards.
    """
    step = _next_step(inputs, patience=0)
    if (step.kind, step.name) == (Kind.STEP_DOWN, name):
        leader, _ = active_node(inputs.apis)
        with session.as_operator(inputs.login, leader) as server:
            try:
                leadership.step_down(server, inputs.apis, name)
            except LeadershipError as error:
                if not standbys.read_record(server).nodes:
                    raise
                advice = f"A restart needs all members, so first put {name} back into the group vault: {pages.ROTATE_KEY}."
                raise LeadershipError(f"{error} {advice}") from None
        # Allow time to settle, because a newly elected node briefly reports all others as unhealthy.
        step = _next_step(inputs, patience=_COMMIT_WAIT)
    if step == Step(Kind.REMOVE, name, DEAD):
        time.sleep(_RECHECK_DELAY)
        step = _next_step(inputs, patience=0)
    if (step.kind, step.name) != (Kind.REMOVE, name):
        why = step.why or f"The next step is now: {step.kind} {step.name}."
        raise MembershipError(f"{name} was not removed. {why} Run this again.")
    leader, _ = active_node(inputs.apis)
    with session.as_operator(inputs.login, leader) as server:
        server.request("POST", "sys/storage/raft/remove-peer", {"server_id": name})
        _wait_until_removed(server, name)
        # Clear the member's entry in the takeover record, so that a new member with the same name does not inherit it.
        standbys.change_record(server, lambda record: record.without(name))


def _next_step(inputs: Inputs, patience: float) -> Step:
    with session.ActiveNode(inputs.login) as active:
        return poll(
            lambda: next_step(*_read(inputs, active), inputs.request),
            until=lambda step: step.kind is not Kind.WAIT,
            timeout=patience,
            pause=_PAUSE,
        )


def _read(inputs: Inputs, active: session.ActiveNode) -> tuple[list[Host], list[Peer] | None]:
    """Return the hosts of the inventory and the members of Raft; None if no active node responds."""
    states = observe_nodes(inputs.apis)
    peers = active.read(inputs.apis, states, _peers)
    if peers is not None:
        indexes = applied_indexes(inputs.apis, states)
        serving = {state.name for state in states if state.role in ("active", "standby")}
        peers = [replace(peer, index=indexes.get(peer.name, peer.index), answers=peer.name in serving) for peer in peers]
        # A standby without the encryption key sends no heartbeats, but still votes. Count it as healthy, because it
        # cannot be restarted until the lost member is replaced.
        lacking = standbys.without_key(inputs.apis, [name for name in serving if name not in indexes])
        newest = max((peer.index for peer in peers), default=0)
        peers = [replace(peer, healthy=True, index=newest) if peer.name in lacking else peer for peer in peers]
    roles = {state.name: state.role for state in states}
    hosts = [replace(host, role=roles.get(host.name, "unreachable")) for host in inputs.hosts]
    return hosts, peers


def _peers(server: Server) -> list[Peer]:
    return peers_of(server.read(_CONFIGURATION) or {}, server.read(AUTOPILOT) or {})


def _wait_until_removed(server: Server, name: str) -> None:
    def is_removed() -> bool:
        config = (server.read(_CONFIGURATION) or {}).get("config") or {}
        return name not in [each["node_id"] for each in config.get("servers") or []]

    if not poll(is_removed, timeout=_COMMIT_WAIT, pause=_PAUSE):
        raise MembershipError(
            f"{server.node.name} accepted the removal of {name}, but {name} is still a member after {_COMMIT_WAIT:g} s. "
            f"Check the journal of {server.node.name}, then run this again."
        )
