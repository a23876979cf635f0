"""Filters for the view of the cluster, and for the decisions of the operations on it."""

from collections.abc import Callable

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import steps, view
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import decisions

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
            "abandoned_restore": steps.abandoned_restore,
            "after_rekey": decisions.after_rekey,
            "cluster_view": view.cluster_view,
            "membership_hosts": steps.membership_hosts,
            "restart_decisions": steps.restart_decisions,
        }
