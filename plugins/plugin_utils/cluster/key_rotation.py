"""Rotates the encryption key, and records which members did not receive the new key. See node/missing_key.py for why."""

import time
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import TypedDict

from ...module_utils.errors import RefusedError
from ...module_utils.node.takeover_record import Position, Record
from ..api.api import Api
from ..api.nodes import applied_indexes, observe_nodes
from ..api.server import FORBIDDEN, NOT_FOUND, Server
from ..waiting import Wait
from . import standbys
from .health import AUTOPILOT, AutopilotState

# Seconds to wait for a healthy standby to apply a Raft entry. This is well below the two minutes that a standby has to pick
# up a new key.
_REPLICATION_TIMEOUT = 20.0
# By this index, Raft has removed the start of its log: it takes a snapshot every 8192 entries, and keeps about 10,000.
_COMPACTED_INDEX = 20_000
_CATCH_UP_TIMEOUT = 60.0  # seconds for a standby that was just unsealed
_KEY_POLL = 12.0  # seconds; a standby looks for an offered key every ten seconds
_PAUSE = 0.2


@dataclass(frozen=True)
class Rotation:
    """The result of a key rotation: the members that missed the new key, and whether that list was saved in the cluster."""

    missed: Sequence[str]
    recorded: bool = True


class Key(TypedDict):
    """An encryption key, as sys/key-status describes it."""

    term: int
    install_time: str | None
    encryptions: int | None


class Automatic(TypedDict):
    """When the server rotates the key by itself."""

    enabled: bool
    max_operations: int | None
    interval: str | int | None  # a Go duration. Zero or empty: the age of the key does not matter


def report(before: Key, after: Key, automatic: Automatic, *, check_mode: bool) -> str:
    """Return the result of a rotation for the operator."""
    schedule = "does not rotate the key automatically"
    if automatic["enabled"]:
        schedule = f"rotates the key automatically after {automatic['max_operations']} operations"
        schedule += f" or {automatic['interval']}" if automatic["interval"] else ""
    return (
        f"Encryption key {before['term']} of {before['install_time']} was used {before['encryptions']} times. New data "
        f"{'would be' if check_mode else 'is now'} encrypted with key {after['term']}. Stored data stays readable, and no "
        f"share changes.\nThe server {schedule}."
    )


def rotate(server: Server, apis: list[Api], path: str, term: int, *, check_mode: bool) -> Rotation:
    """Rotate the key.

    Args:
        server: API of the active node, logged in as an operator.
        apis: APIs of all members.
        path: the product's API path for a rotation.
        term: the term that the new key gets.
        check_mode: change nothing, and return the members that would miss it.
    """
    earlier = standbys.read_record(server).missed
    index, absent = _absent_members(server, apis)
    if check_mode:
        return Rotation(sorted({*absent, *earlier} - {server.node.name}))
    # Record the absent members first, because the run may be interrupted right after the rotation.
    _record(server, absent, Position(index + 1, term))
    server.write(path, {})
    index, still_absent = _absent_members(server, apis)
    # The new key is encrypted with the previous one, so a node that lacks that key misses this rotation too.
    missed = sorted({*still_absent, *earlier} - {server.node.name})
    return Rotation(missed, _record(server, missed, Position(index, term), replacing=absent))


def record_new_member(server: Server, leader: Api, name: str, *, check_mode: bool) -> bool:
    """Return whether a new member may lack the current encryption key. If so, record that it needs a restart.

    Until the Raft log is compacted, a new member replays it from the start, and is unsealed with the first keyring that it
    sees. After compaction, a new member gets a snapshot, which contains the current keyring.
    """
    now = Position(leader.raft_index(), standbys.read_record(server).rotated)
    at_risk = now.term > 0 and now.index < _COMPACTED_INDEX
    if at_risk and not check_mode:
        _record(server, [name], now)
    return at_risk


def standbys_without_key(apis: list[Api]) -> list[str]:
    """Return the standbys that cannot follow the active node, because they lack the encryption key. Needs no login.

    A standby that was just unsealed reports this only when it has received the last election, so wait until it catches up.
    """
    states = observe_nodes(apis)
    names = [state.name for state in states if state.role == "standby"]
    index = max(applied_indexes(apis, [state for state in states if state.role == "active"]).values(), default=0)
    wait = Wait(_CATCH_UP_TIMEOUT, stuck_timeout=_KEY_POLL)
    while True:
        indexes, missing = applied_indexes(apis, states), standbys.without_key(apis, names)
        behind = [name for name in names if name not in missing and indexes.get(name, 0) < index]
        waiting = ", ".join([*behind, *missing])
        if not waiting or wait.is_over(f"Not up to date with the active node: {waiting}.", possible=bool(behind)):
            return missing
        time.sleep(_PAUSE)


def _absent_members(server: Server, apis: list[Api]) -> tuple[int, list[str]]:
    """Return the current Raft index, and the members that have not replicated up to that index."""
    index = next(api for api in apis if api.node == server.node).raft_index()
    members = [each["node_id"] for each in (server.read("sys/storage/raft/configuration") or {})["config"]["servers"]]
    wait = Wait(_REPLICATION_TIMEOUT)
    while True:
        states, raft = observe_nodes(apis), AutopilotState(0, {})
        with suppress(KeyError, TypeError):  # autopilot has no state directly after an election
            raft = AutopilotState.from_response(server.read(AUTOPILOT) or {})
        # Fall back to autopilot's index for members that this controller cannot reach.
        indexes = {name: peer.index for name, peer in raft.peers.items()} | applied_indexes(apis, states)
        roles = {state.name: state.role for state in states}
        absent = [
            name
            for name in members
            if name != server.node.name and (indexes.get(name, 0) < index or roles.get(name) == "sealed")
        ]
        lost = [name for name, peer in raft.peers.items() if not peer.healthy and roles.get(name) != "standby"]
        expected = [name for name in absent if name not in lost]
        if not expected or wait.is_over(f"Raft entry {index} has not reached {', '.join(expected)}."):
            return index, sorted({*absent, *lost} - {server.node.name})
        time.sleep(_PAUSE)


def _record(server: Server, missed: Collection[str], rotation: Position, replacing: Collection[str] = ()) -> bool:
    """Save which members missed a key rotation, after clearing those in `replacing`. Return False if the write is denied."""

    def change(record: Record) -> Record:
        entries = {**record.without(*replacing).missed, **dict.fromkeys(missed, rotation)}
        return replace(record, missed=entries, rotated=rotation.term)

    try:
        standbys.change_record(server, change)
    except RefusedError as error:
        if error.status not in (FORBIDDEN, NOT_FOUND):
            raise
        return False
    return True
