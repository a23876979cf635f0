"""Whether revoke_node_key has made the key on a stolen disk useless."""

from collections.abc import Mapping, Sequence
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


def missed_message(node: str, missed: Sequence[str], port: int) -> str:
    """Return the error for members that can still decrypt the key. `port` is that of their tang servers."""
    return (
        f"The key of {node} is NOT revoked at {', '.join(missed)}, which can still decrypt it. Run this again, without "
        f"--limit, as soon as SSH works there. Until then, have that site block port {port}. Be ready to unseal the other "
        f"nodes manually, because without the tang keys of {node} they may not unseal themselves."
    )


def next_steps(node: str, *, node_missed: bool) -> str:
    """Return the result of a revocation that has reached every other member."""
    unfinished = (
        f"NOT FINISHED: {node} was not reached, so its tang still has the stolen keys. When it is back, run this again "
        "before the rekey. If it is lost, run egi.secrets.operate.replace_site instead. "
    )
    return (
        f"No member can decrypt the key of {node} any more. {unfinished if node_missed else ''}"
        f"Then run egi.secrets.operate.rekey, which gives {node} a new key, and replaces all shares."
    )


def _state(result: Mapping[str, Any]) -> HostState:
    if result.get("rc") != 0:
        return "not reached"
    return "revoked" if result.get("start") else "no auto-unseal"  # the command has run
