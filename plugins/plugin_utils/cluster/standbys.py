"""Collects the data with which node/takeover.py decides whether each standby can become active.

Also reads and updates the takeover record, the KV entry that lists the standbys that cannot become active.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ...module_utils.errors import RefusedError, SecretsError
from ...module_utils.node import missing_key
from ...module_utils.node.settings import Devices, changed_devices
from ...module_utils.node.takeover import Standby
from ...module_utils.node.takeover_record import PATH, Position, Record
from ..api.api import Api, in_parallel
from ..api.nodes import NodeState
from ..api.server import FORBIDDEN, Server


@dataclass(frozen=True)
class HostFacts:
    """What a playbook has read on the host of a node: its Raft node id, audit devices and applied Raft index."""

    name: str
    audit: Devices
    applied_index: int


@dataclass(frozen=True)
class Standbys:
    """What is known about the standbys.

    Attributes:
        unsealed: the facts about each unsealed standby.
        too_early: the standbys that a restart would not repair yet, because their data lacks a rotation that they missed.
        indexes: node → its applied Raft index, of the unsealed nodes that report one, including the active node.
        unreachable: the voters that the controller cannot reach, and that cannot take over according to the record. They
            may be running, so Raft could elect them.
    """

    unsealed: Sequence[Standby] = ()
    too_early: Sequence[str] = ()
    indexes: Mapping[str, int] = field(default_factory=dict)
    unreachable: Sequence[Standby] = ()


def read(server: Server, apis: list[Api], states: Sequence[NodeState], hosts: Sequence[HostFacts] = ()) -> Standbys:
    """Return the state of the standbys, as far as it affects whether they can become active.

    Args:
        server: API of the active node, logged in as an operator.
        apis: APIs of all members.
        states: their current states.
        hosts: what this run has read on the hosts, if anything. It is more recent than the record.
    """
    record, active, on_host = read_record(server), server.node.name, {each.name: each for each in hosts}
    names = [each.name for each in states if each.role == "standby" and each.name != active]
    now = next((each.second for each in states if each.name == active), 0)
    # The active node is read first, so that a standby that keeps up never seems to be behind.
    positions = _positions(apis, [active]) | _positions(apis, names)
    unsealed, too_early = [], []
    for name in names:
        own = positions[name]
        behind = max(0, positions[active].index - own.index) if own.index else 0
        standby = replace(record.standby(name, now), missing_key=own.term, behind=behind)
        if name in on_host and active in on_host:
            changed = changed_devices(on_host[active].audit, on_host[name].audit)
            standby = replace(standby, changed_audit=next(iter(changed), ""))
            own = replace(own, index=own.index or on_host[name].applied_index)
        unsealed.append(standby)
        if name in record.missed and not own.includes(record.missed[name]):
            too_early.append(name)
    indexes = {name: each.index for name, each in positions.items() if each.index}
    silent = [record.standby(each.name, now) for each in states if each.role == "unreachable" and each.name != active]
    return Standbys(
        unsealed, too_early, indexes, [each for each in silent if each.obstacle and _is_voter(server, each.name)]
    )


def _is_voter(server: Server, name: str) -> bool:
    peers = (server.read("sys/storage/raft/configuration") or {})["config"]["servers"]
    return any(peer["node_id"] == name and peer["voter"] for peer in peers)


def without_key(apis: list[Api], names: Sequence[str]) -> list[str]:
    """Return which of these nodes report a missing encryption key."""
    return [name for name, position in _positions(apis, names).items() if position.term]


def _positions(apis: list[Api], names: Sequence[str]) -> dict[str, Position]:
    """Return each node's Raft index. A node that lacks an encryption key may report that key's term (version) instead."""
    asked = [api for api in apis if api.node.name in names]
    found = dict.fromkeys(names, Position())
    for api, result in zip(asked, in_parallel(asked, lambda api: api.raft_index()), strict=True):
        if isinstance(result, RefusedError):
            found[api.node.name] = Position(term=missing_key.term_in(result.reasons))
        elif not isinstance(result, SecretsError):
            found[api.node.name] = Position(index=result)
    return found


def read_record(server: Server) -> Record:
    """Return the takeover record; an empty one if this login may not read it."""
    try:
        return Record.from_response(server.read(PATH))
    except RefusedError as error:
        if error.status != FORBIDDEN:
            raise
        return Record()


def change_record(server: Server, change: Callable[[Record], Record]) -> bool:
    """Apply a change to the takeover record, and return whether that changed it.

    Raises:
        RefusedError: the login may not write it, or its mount does not exist.
    """
    tried = None
    while (wanted := change(record := read_record(server))) != record:
        try:
            server.write(PATH, wanted.request_body())
        except RefusedError as error:
            if not error.outdated or tried == record.version:
                raise
            tried = record.version  # check-and-set conflict: a node has written the record in the meantime, so retry
        else:
            return True
    return False
