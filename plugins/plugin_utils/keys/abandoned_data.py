"""Finds the nodes that still have the data of a restore which other members have abandoned.

Both data sets have the same members, and often the same keys. If such a node is unsealed, it can win an election, and Raft
then replaces the data that operators have put back on the others.
"""

from collections.abc import Mapping
from typing import Any

from ...module_utils.errors import CeremonyError

# Raft node id → result of the module node_state; None or empty if this run has not read the node.
States = Mapping[str, Mapping[str, Any] | None]

_RUNBOOK = "docs/runbooks/restore-cluster.md#if-a-member-is-down"
_OVERRIDE = "If you know that all members have the same data, add -e vault_cluster_allow_abandoned_data=true."


def objections(states: States, roles: Mapping[str, str]) -> dict[str, str]:
    """Return node → why it must get no share. `roles` has the role that the API of each node reports."""
    found = {}
    for restore, returned in _abandoned(states).items():
        keepers = _keepers(states, restore)
        if any(roles.get(name) in ("active", "standby") for name in keepers):
            continue  # that data is in use already
        for name, why in _suspects(states, restore, returned).items():
            if roles.get(name) == "sealed":
                found[name] = f"{why} Put its old data back too: see {_RUNBOOK}. {_OVERRIDE}"
    return found


def refuse_election(states: States, roles: Mapping[str, str], unit: str) -> None:
    """Refuse to unseal any node while such a node is unsealed and waits for an election, which it could win.

    Args:
        states: what this run has read over SSH.
        roles: node → the role that its API reports.
        unit: the systemd unit of the server.

    Raises:
        CeremonyError: that node must be stopped first.
    """
    if "active" in roles.values():
        return
    problems = [
        f"{name} is unsealed. {why} Run `systemctl stop {unit}` on {name}, and then this playbook again."
        for restore, returned in _abandoned(states).items()
        for name, why in _suspects(states, restore, returned).items()
        if roles.get(name) == "standby"
    ]
    if problems:
        raise CeremonyError(" ".join(["No share was sent.", *problems, f"See {_RUNBOOK}.", _OVERRIDE]))


def _suspects(states: States, restore: str, returned: list[str]) -> dict[str, str]:
    """Return each node that may have the data of an abandoned restore, with the reason."""
    data = f"the data of the restore that was abandoned on {', '.join(returned)}, and could overwrite the data there."
    # A restore includes every member, so a node has its data unless SSH shows otherwise.
    unread = [name for name, state in states.items() if not state]
    return dict.fromkeys(_keepers(states, restore), f"It still has {data}") | dict.fromkeys(
        unread, f"This run has not read it over SSH, so it may still have {data}"
    )


def _abandoned(states: States) -> dict[str, list[str]]:
    """Return the id of each abandoned restore → the nodes that have other data in its place."""
    found: dict[str, list[str]] = {}
    for name, ids in _ids(states).items():
        for restore in {ids["left_behind"], ids["abandoned"]} - {""}:
            found.setdefault(restore, []).append(name)
    return found


def _keepers(states: States, restore: str) -> list[str]:
    return [name for name, ids in _ids(states).items() if ids["of_data"] == restore]


def _ids(states: States) -> dict[str, Mapping[str, str]]:
    """Return node → restore_marker.RestoreIds, for the nodes that have data."""
    return {
        name: state["restore_ids"]
        for name, state in states.items()
        if state and state.get("has_raft_data") and state.get("restore_ids")
    }
