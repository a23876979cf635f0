"""Finds nodes whose data is from before a recovery of the quorum. If unsealed, they would form a second cluster.

The playbook recover_quorum writes a recovery record to the surviving nodes, and nodes that join later get it before any
data. So a node that has data but lacks the newest record has missed the recovery.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from typing import Any

from ..common.quorum import is_majority
from .members import Member

States = Mapping[str, Mapping[str, Any] | None]


def newest(records: Iterable[str]) -> str:
    """Return the text of the newest recovery record; empty if there is none."""
    return max(filter(None, records), key=_time, default="")


def left_behind(states: States, roles: Mapping[str, str]) -> list[str]:
    """Return the nodes that have the data of the cluster from before its last recovery.

    Args:
        states: Raft node id → result of the module node_state, of all nodes in the inventory; None if it was not reached.
        roles: node → active, standby or sealed, as far as that is known now. The states can be from the start of a run.
    """
    reached = {name: state for name, state in states.items() if state}
    last = newest(state.get("recovery", "") for state in reached.values())
    with_data = [name for name, state in reached.items() if state.get("has_raft_data")]
    members = [Member.from_node_state(name, state) for name, state in reached.items()]
    voters = {name for member in members if member.active and member.autopilot for name in member.autopilot.nodes}
    # Shares are sent through the API, so sealed nodes count even if SSH has not read them.
    unread = [name for name in states if name not in reached]
    waiting = [name for name in (*with_data, *unread) if roles.get(name) == "sealed" and name not in voters]
    if last:
        old = [name for name in with_data if reached[name].get("recovery", "") != last]
        waiting = [name for name in waiting if name in unread]
        if old or voters:
            return old + (waiting if voters else [])
    # The record's node may be unreachable. Infer the recovery instead: if a node is active while most nodes of the
    # inventory are sealed, those nodes cannot be in its cluster.
    return waiting if "active" in roles.values() and is_majority(len(waiting), len(states)) else []


def problems(states: States, roles: Mapping[str, str]) -> list[str]:
    """Return a message if nodes have data from before the last recovery. Arguments: see `left_behind`."""
    old = left_behind(states, roles)
    if not old:
        return []
    last = newest((state or {}).get("recovery", "") for state in states.values())
    sources = [name for name, state in states.items() if last and (state or {}).get("recovery") == last]
    sources = sources or [name for name, role in roles.items() if role == "active"]
    when = f" on {_time(last)}" if _time(last) else ""
    return [
        f"The quorum was recovered{when} without {', '.join(old)}, according to {', '.join(sources)}. Do not unseal "
        f"{'them' if old[1:] else 'it'}: with the old data there would be a second cluster. Get the current inventory, in "
        "which lost hosts are in the group spare, and stop their servers. To use them again, run "
        f"egi.secrets.operate.replace_site -e remove={','.join(old)} -e wipe=true."
    ]


def _time(record: str) -> str:
    try:
        return str(json.loads(record)["time"])
    except (ValueError, KeyError, TypeError):
        return ""
