"""Asks the other members whether this node still belongs to them, and which of them can decrypt its key."""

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

_SECONDS = 3.0


@dataclass(frozen=True)
class Answer:
    """The response of a member.

    Attributes:
        refused: it knows no member at this address.
        recovered: the time of its last recovery of the quorum.
        ids: of this node's keys at its tang.
        removed: it is active, and this node is not in its Raft cluster.
        listed: it is active, and this node is in its Raft cluster.
        held: it has recorded that this node's auto-unseal is paused.
        clock: its time in seconds since the epoch; 0 if it does not say it.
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
        listed: one says that it is in the Raft cluster.
        held_by: store a pause for this node, because its own disk had failed.
        helpers: can decrypt this node's key.
        without_key: respond, but cannot decrypt it.
        silent: do not respond.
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


def judge(answers: Mapping[str, Answer | None], recovered: str, key_ids: Mapping[str, str]) -> Survey:
    """Group the members by their responses. Pure function.

    Args:
        answers: member → its response, or None.
        recovered: time of the last recovery that this node knows.
        key_ids: member → id of its tang's key that opens this node's key.
    """
    found = Survey(listed=any(answer and answer.listed for answer in answers.values()))
    for member, answer in answers.items():
        if answer is None:
            found.silent.append(member)
        elif answer.refused:
            found.objections.append(f"{member} does not recognise this node's address as a member.")
        elif answer.recovered > recovered:
            found.objections.append(f"{member} says that the quorum was recovered on {answer.recovered} without this node.")
        elif answer.removed:
            found.removed += 1
            found.objections.append(f"{member} says that this node was removed from the Raft cluster.")
        elif answer.held:
            found.held_by.append(member)
        elif key_ids.get(member) in answer.ids:
            found.helpers.append(member)
        else:
            found.without_key.append(member)
    return found


def survey(settings: Settings, key_ids: Mapping[str, str]) -> Survey:
    """Ask all other members. No key is released."""
    answers = {member: _read(*each) for member, each in _ask_all(settings, "GET", "/member").items()}
    found = judge(answers, settings.recovered(), key_ids)
    if not settings.ignore_clocks:
        clocks = {member: answer.clock for member, answer in answers.items() if answer}
        found.wrong_clock = clock_guard.objection(time.time(), clocks)
    return found


def tell(settings: Settings, method: str, path: str) -> list[str]:
    """Send a request to all other members. Return those that have accepted it."""
    return [member for member, (status, _) in _ask_all(settings, method, path).items() if status == HTTPStatus.OK]


def _read(status: int, body: bytes) -> Answer | None:
    if status == HTTPStatus.FORBIDDEN:
        return Answer(refused=True)
    try:
        content = json.loads(body)
        recovered = " ".join(str(content["recovered"]).split())[:40]
        listed = bool(content.get("listed"))  # earlier releases do not say it
        return Answer(
            recovered=recovered,
            listed=listed,
            ids=tuple(content["ids"]),
            removed=bool(content["removed"]),
            held=bool(content["held"]),
            clock=float(content.get("time", 0)),
        )
    except (ValueError, KeyError, TypeError):
        return None


def _ask_all(settings: Settings, method: str, path: str) -> dict[str, tuple[int, bytes]]:
    """Return member → status and body; the status is 0 if it does not answer. All are asked at the same time."""
    with ThreadPoolExecutor(len(settings.peers) or 1) as pool:
        return dict(zip(settings.peers, pool.map(partial(_ask, settings, method, path), settings.peers), strict=True))


def _ask(settings: Settings, method: str, path: str, member: str) -> tuple[int, bytes]:
    source = (settings.source, 0) if settings.source else None
    connection = http.client.HTTPConnection(settings.peers[member][0], settings.port, _SECONDS, source)
    try:
        with http_client.request(connection, method, path) as answer:
            return answer.status, answer.read(4096)
    except http_client.FAILURES:
        return 0, b""
