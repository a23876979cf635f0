"""Asks the other members whether this node is still a member, and which of them can decrypt its key."""

from __future__ import annotations

import http.client
import json
import time
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import partial
from http import HTTPStatus

from ...common import clock_guard, http_client
from .settings import Settings

_TIMEOUT = 3.0


@dataclass(frozen=True)
class PeerResponse:
    """The response of a member.

    Attributes:
        refused: the member does not recognise this node's address.
        recovered: the time of its last recovery of the quorum.
        ids: the IDs of this node's keys on the member's tang server.
        removed: it is active, and this node is not in its Raft cluster.
        listed: it is active, and this node is in its Raft cluster.
        held: it has recorded that this node's auto-unseal is paused.
        clock: its time in seconds since the epoch; 0 if it is not reported.
    """

    refused: bool = False
    recovered: str = ""
    ids: tuple[str, ...] = ()
    removed: bool = False
    listed: bool = False
    held: bool = False
    clock: float = 0.0


@dataclass
class Survey:
    """The other members, grouped by their responses.

    Attributes:
        objections: a message for each one that reports that this node is not a member.
        removed: how many of them say that it was removed from the Raft cluster.
        listed: whether a member confirms that this node is in the Raft cluster.
        held_by: the members that store a pause for this node, because this node's disk had failed.
        helpers: the members that can decrypt this node's key.
        without_key: the members that respond, but cannot decrypt the key.
        silent: the members that do not respond.
        wrong_clock: why this node's clock keeps it sealed; empty if it does not.
    """

    objections: list[str] = field(default_factory=list)
    removed: int = 0
    listed: bool = False
    held_by: list[str] = field(default_factory=list)
    helpers: list[str] = field(default_factory=list)
    without_key: list[str] = field(default_factory=list)
    silent: list[str] = field(default_factory=list)
    wrong_clock: str = ""


def classify(responses: Mapping[str, PeerResponse | None], recovered: str, key_ids: Mapping[str, str]) -> Survey:
    """Group the members by their responses. Pure function.

    Args:
        responses: member → its response, or None.
        recovered: the time of the last quorum recovery known to this node.
        key_ids: member → ID of the tang key there that decrypts this node's key.
    """
    result = Survey(listed=any(response and response.listed for response in responses.values()))
    for member, response in responses.items():
        if response is None:
            result.silent.append(member)
        elif response.refused:
            result.objections.append(f"{member} does not recognise this node's address as a member.")
        elif response.recovered > recovered:
            result.objections.append(
                f"{member} says that the quorum was recovered on {response.recovered} without this node."
            )
        elif response.removed:
            result.removed += 1
            result.objections.append(f"{member} says that this node was removed from the Raft cluster.")
        elif response.held:
            result.held_by.append(member)
        elif key_ids.get(member) in response.ids:
            result.helpers.append(member)
        else:
            result.without_key.append(member)
    return result


def survey(settings: Settings, key_ids: Mapping[str, str]) -> Survey:
    """Ask all other members about this node's membership and keys, without decrypting anything."""
    responses = {member: _parse_response(*raw) for member, raw in _ask_all(settings, "GET", "/member").items()}
    result = classify(responses, settings.recovered(), key_ids)
    if not settings.ignore_clocks:
        clocks = {member: response.clock for member, response in responses.items() if response}
        result.wrong_clock = clock_guard.objection(time.time(), clocks)
    return result


def broadcast(settings: Settings, method: str, path: str) -> list[str]:
    """Send a request to all other members. Return those that have accepted it."""
    return [member for member, (status, _) in _ask_all(settings, method, path).items() if status == HTTPStatus.OK]


def _parse_response(status: int, body: bytes) -> PeerResponse | None:
    if status == HTTPStatus.FORBIDDEN:
        return PeerResponse(refused=True)
    try:
        content = json.loads(body)
        recovered = " ".join(str(content["recovered"]).split())[:40]
        return PeerResponse(
            recovered=recovered,
            listed=bool(content["listed"]),
            ids=tuple(content["ids"]),
            removed=bool(content["removed"]),
            held=bool(content["held"]),
            clock=float(content.get("time", 0)),
        )
    except (ValueError, KeyError, TypeError):
        return None


def _ask_all(settings: Settings, method: str, path: str) -> dict[str, tuple[int, bytes]]:
    """Send a request to all members in parallel. Return member → status and body; status 0 means no response."""
    with ThreadPoolExecutor(len(settings.peers) or 1) as pool:
        return dict(zip(settings.peers, pool.map(partial(_ask, settings, method, path), settings.peers), strict=True))


def _ask(settings: Settings, method: str, path: str, member: str) -> tuple[int, bytes]:
    source = (settings.source, 0) if settings.source else None
    connection = http.client.HTTPConnection(settings.peers[member][0], settings.port, _TIMEOUT, source)
    try:
        with http_client.request(connection, method, path) as response:
            return response.status, response.read(4096)
    except http_client.FAILURES:
        return 0, b""
