"""Filters for the view of the cluster, and for the decisions of the operations on it."""

from __future__ import annotations

from collections.abc import Callable

from ansible_collections.egi.secrets.plugins.module_utils.cluster import steps, view

DOCUMENTATION = """
name: cluster
short_description: Internal. Decide from the state of the cluster
description:
  - Internal to this collection. It can change in any release.
"""


class FilterModule:
    """Filters for the cluster."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {
            "abandoned_restore": steps.for_abandoned_restore,
            "after_rekey": steps.after_rekey,
            "cluster_view": view.of_cluster,
            "membership_hosts": steps.for_membership,
            "restart_decisions": steps.for_restart,
        }
