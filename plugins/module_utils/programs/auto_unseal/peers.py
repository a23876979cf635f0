"""Asks the other members whether this node still belongs to them, and which of them can open its key."""

from __future__ import annotations

import http.client
import json
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import partial
from http import HTTPStatus

from .settings import Settings

_SECONDS = 3.0


@dataclass(frozen=True)
class Answer:
    """Whether a member refuses this address, the time of its last recovery, and the ids of this node's keys there."""

    refused: bool = False
    recovered: str = ""
    ids: tuple[str, ...] = ()


@dataclass
class Survey:
    """The other members, by what they said.

    Attributes:
        objections: a sentence for each one that says that this node is no member.
        helpers: can open this node's key.
        without_key: answer, but cannot.
        silent: do not answer.
    """

    objections: list[str] = field(default_factory=list)
    helpers: list[str] = field(default_factory=list)
    without_key: list[str] = field(default_factory=list)
    silent: list[str] = field(default_factory=list)


def judge(answers: Mapping[str, Answer | None], recovered: str, key_ids: Mapping[str, str]) -> Survey:
    """Sort the answers. Pure function.

    Args:
        answers: member → its answer, or None.
        recovered: time of the last recovery that this node knows.
        key_ids: member → id of its tang's key that opens this node's key.
    """
    found = Survey()
    for member, answer in answers.items():
        if answer is None:
            found.silent.append(member)
        elif answer.refused:
            found.objections.append(f"{member} knows no member at this node's address.")
        elif answer.recovered > recovered:
            found.objections.append(f"{member} says that the quorum was recovered on {answer.recovered} without this node.")
        elif key_ids.get(member) in answer.ids:
            found.helpers.append(member)
        else:
            found.without_key.append(member)
    return found


def survey(settings: Settings, key_ids: Mapping[str, str]) -> Survey:
    """Ask all other members at the same time. No key is released."""
    with ThreadPoolExecutor(len(settings.peers) or 1) as pool:
        answers = dict(zip(settings.peers, pool.map(partial(_ask, settings), settings.peers), strict=True))
    return judge(answers, settings.recovered(), key_ids)


def _ask(settings: Settings, member: str) -> Answer | None:
    source = (settings.source, 0) if settings.source else None
    connection = http.client.HTTPConnection(settings.peers[member][0], settings.port, _SECONDS, source)
    try:
        connection.request("GET", "/member")
        answer = connection.getresponse()
        if answer.status == HTTPStatus.FORBIDDEN:
            return Answer(refused=True)
        content = json.loads(answer.read(4096))
        return Answer(recovered=" ".join(str(content["recovered"]).split())[:40], ids=tuple(content["ids"]))
    except (OSError, http.client.HTTPException, ValueError, KeyError, TypeError):
        return None
    finally:
        connection.close()
