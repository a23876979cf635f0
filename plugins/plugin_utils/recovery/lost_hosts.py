"""Whether the hosts that an operator calls lost could still form a cluster. recover_quorum refuses to run if they could."""

from collections.abc import Mapping, Sequence
from typing import Any, Literal, TypedDict

Result = Mapping[str, Any]  # of a task
HostState = Literal["down", "empty", "has data", "not examined"]  # not examined: no sudo, skipped, or excluded by --limit


class LostHosts(TypedDict):
    """Inventory names of lost hosts."""

    not_examined: list[str]  # they may have the data of a member
    down: list[str]  # SSH cannot reach them
    alive: list[str]  # they have the data of a member


def verdict(searches: Mapping[str, Result | None], answers: Sequence[Result] = ()) -> LostHosts:
    """Sort the lost hosts by what is known about their data.

    Args:
        searches: each lost host → the result of the search for its Raft log, or None if that has not run there.
        answers: results of the requests for the seal status, each with the host as its `item`.
    """
    states = {host: _state(search or {}) for host, search in searches.items()}
    with_data = [host for host, state in states.items() if state == "has data"]
    # A JSON answer without `initialized` raises an error, because nothing shows that this server is empty.
    answering = [answer["item"] for answer in answers if "json" in answer and answer["json"]["initialized"]]
    return {
        "not_examined": [host for host, state in states.items() if state == "not examined"],
        "down": [host for host, state in states.items() if state == "down"],
        "alive": list(dict.fromkeys([*with_data, *answering])),
    }


def _state(search: Result) -> HostState:
    if "stat" in search:
        return "has data" if search["stat"]["exists"] else "empty"
    return "down" if "unreachable" in search else "not examined"
