"""Keeps a node sealed if its clock is far ahead.

If it became active, it would create a Raft TLS key that is not valid yet. See node/raft_key.py.
"""

from __future__ import annotations

from collections.abc import Mapping

_MAX_AHEAD = 3600  # seconds


def objection(own_clock: float, others: Mapping[str, float]) -> str:
    """Return why the node's clock requires it to stay sealed; empty if the clock is acceptable.

    Args:
        own_clock: its clock, in seconds since the epoch.
        others: the clocks of the other nodes, read at the same time; 0 for one that is not known.
    """
    clocks = {name: clock for name, clock in others.items() if clock}
    if not clocks or own_clock - max(clocks.values()) <= _MAX_AHEAD:
        return ""
    return (
        f"Its clock is more than an hour ahead of {' and '.join(clocks)}. Correct the wrong clock: `timedatectl` shows it. "
        "If this node's clock is right, run egi.secrets.operate.unseal with -e vault_cluster_ignore_clocks=true."
    )
