"""Combines the results of the action unseal. A run calls it again after it has started or restarted a server."""

from typing import TypedDict


class NodeEntry(TypedDict):
    """The fields of `NodeResult.result` that are needed here."""

    name: str
    sealed: bool | None  # None if it does not respond
    failures: list[str]


class Call(TypedDict, total=False):
    """The result of one call. It has no fields if the task was skipped."""

    nodes: list[NodeEntry]
    blocked: list[str]
    failures: list[str]


def remaining_failures(first: Call, last: Call) -> list[str]:
    """Return the errors with which the run must fail. `last` is `first` if there was only one call.

    An error of the first call counts until its node is unsealed, because a later call need not repeat it: a node that has
    rejected a full set of shares accepts a single one. A node that was blocked has been restarted, so it begins anew.
    """
    if "failures" in last:
        return last["failures"]
    resolved = {*first.get("blocked", []), *(node["name"] for node in last.get("nodes", []) if node["sealed"] is False)}
    failures = (failure for node in first.get("nodes", []) if node["name"] not in resolved for failure in node["failures"])
    return list(dict.fromkeys(failures))
