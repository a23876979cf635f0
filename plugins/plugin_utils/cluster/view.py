"""The view of the cluster: which node is active, and which members are sealed, down or absent.

Tasks collect results, `cluster_view` combines them, and later tasks act on its fields.
"""

from collections.abc import Mapping, Sequence
from typing import Any, NotRequired, TypedDict

from ...module_utils.common.quorum import is_majority

HostVars = Mapping[str, Any]


class Node(TypedDict):
    """A node as the controller sees it through the API."""

    name: str
    role: str
    sealed: bool | None  # None if it does not respond
    missing: NotRequired[int]  # the shares that it still needs after an unseal


class NodesResult(TypedDict, total=False):
    """The result of the action preflight or unseal. It has no nodes if the task was skipped."""

    nodes: list[Node]
    skipped: bool


class View(TypedDict):
    """The state of the cluster. Lists of members contain Raft node ids.

    A field is left out until its result has been collected, so a task that uses it too early fails.
    """

    absent: list[str]  # their hosts are not in the play: SSH or sudo has failed, or --limit excludes them
    active: str  # inventory name of the active node; empty if no host of the play has reported that it is active
    # These need the result of preflight or unseal. A node that does not respond is in neither list.
    sealed: NotRequired[list[str]]
    unsealed: NotRequired[list[str]]
    # These describe the cluster at the time of preflight.
    down: NotRequired[list[str]]  # absent, and their API does not respond either
    cannot_join: NotRequired[list[str]]  # not initialised, while no node is unsealed
    all_unsealed: NotRequired[bool]  # every member is unsealed or down
    settled: NotRequired[bool]  # in addition, every host of the play has reported a stable state
    can_settle: NotRequired[bool]  # a majority is up, and every server that does not respond is down
    # No node needs the shares of another operator. Unless all were unsealed, this needs the result of unseal.
    shares_complete: NotRequired[bool]


def cluster_view(
    members: Sequence[str],
    hostvars: Mapping[str, HostVars],
    in_play: Sequence[str],
    *,
    preflight: NodesResult | None = None,
    unseal: NodesResult | None = None,
) -> View:
    """Combine the results that a run has collected so far.

    Args:
        members: inventory names of the members.
        hostvars: variables by host. vault_cluster_member is the result of the module member_state.
        in_play: ansible_play_hosts.
        preflight: the result of the action preflight; None if it has not run.
        unseal: the result of the action unseal; None if it has not run.
    """
    reports = {host: hostvars[host].get("vault_cluster_member") or {} for host in in_play}
    view: View = {
        "absent": [hostvars[host]["vault_node_id"] for host in members if host not in in_play],
        "active": next((host for host, report in reports.items() if field(report, "server", "leader", "is_self")), ""),
    }
    checked = (preflight or {}).get("nodes")
    if checked is not None or unseal is not None:
        latest = (unseal or {}).get("nodes", checked or [])
        view["sealed"] = [node["name"] for node in latest if node["sealed"]]
        view["unsealed"] = [node["name"] for node in latest if node["sealed"] is False]
    if checked is not None:
        silent = [node["name"] for node in checked if node["role"] == "unreachable"]
        view["down"] = down = [name for name in silent if name in view["absent"]]
        any_unsealed = any(node["sealed"] is False for node in checked)
        view["cannot_join"] = [node["name"] for node in checked if node["role"] == "uninitialised" and not any_unsealed]
        view["all_unsealed"] = sum(node["sealed"] is False for node in checked) + len(down) == len(members)
        view["settled"] = view["all_unsealed"] and all(report.get("settled") for report in reports.values())
        view["can_settle"] = silent == down and is_majority(len(members) - len(down), len(members))
        if view["all_unsealed"]:
            view["shares_complete"] = True
        elif unseal is not None:
            waiting = any(node["sealed"] and node["missing"] > 0 for node in unseal.get("nodes", []))
            view["shares_complete"] = not unseal.get("skipped") and not waiting
    return view


def field(result: Mapping[str, Any] | None, *path: str) -> object:
    """Return a nested field of a host's result; None if the host or its server has not reported it."""
    found: Any = result
    for key in path:
        found = (found or {}).get(key)
    return found
