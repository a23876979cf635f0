"""Whether revoke_node_key has made the key on a stolen disk useless."""

from collections.abc import Mapping
from typing import Any, Literal, TypedDict

HostState = Literal["revoked", "no auto-unseal", "not reached"]  # not reached: down, no sudo, an error, or --limit


class Revocation(TypedDict):
    """The outcome of a revocation."""

    missed: list[str]  # the other members that can still decrypt the key
    has_run: bool  # at least one member has auto-unseal
    node_missed: bool  # the node is a member, and its own tang still has the stolen keys


def verdict(results: Mapping[str, Mapping[str, Any] | None], node: str) -> Revocation:
    """Decide whether the revocation is complete.

    Args:
        results: each member → its result of roles/auto_unseal/tasks/revoke.yml, or None if that has not run there.
        node: inventory name of the host whose disk was stolen.
    """
    states = {member: _state(result or {}) for member, result in results.items()}
    missed = {member for member, state in states.items() if state == "not reached"}
    return {"missed": sorted(missed - {node}), "has_run": "revoked" in states.values(), "node_missed": node in missed}


def _state(result: Mapping[str, Any]) -> HostState:
    if result.get("rc") != 0:
        return "not reached"
    return "revoked" if result.get("start") else "no auto-unseal"  # the command has run
