"""Find gaps in a request history, such as a client ("lane") that stopped early. Gaps could hide lost writes."""

from collections.abc import Iterable, Sequence
from itertools import product

from testkit.lab.request_history import Request


def silent(requests: Sequence[Request], lanes: Iterable[str], since: float) -> list[str]:
    """Return the clients that have completed no request since the given time."""
    active = {each.lane for each in requests if each.end >= since}
    return sorted(set(lanes) - active)


def unserved(requests: Sequence[Request], places: Iterable[str], begin: float, end: float) -> list[str]:
    """Return the nodes and generic names that acknowledged none of the writes started between `begin` and `end`."""
    served = {
        each.place or each.lane for each in requests if each.kind == "write" and each.done and begin <= each.begin <= end
    }
    return sorted(set(places) - served)


def unread(requests: Sequence[Request], lanes: Iterable[str], keys: Iterable[str]) -> list[tuple[str, str]]:
    """Return (client, key) for each key that a client failed to read in its final pass over all keys."""
    answered = {(each.lane, each.key) for each in requests if each.last and each.done}
    return sorted(set(product(lanes, keys)) - answered)
