"""The filters with which a deployment decides to wait or to delete."""

from collections.abc import Callable

from ansible_collections.egi.secrets.plugins.module_utils.node import removal
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import first_check

DOCUMENTATION = """
name: deployment
short_description: Internal. Decide about the steps of a deployment
description:
  - Internal to this collection. It can change in any release.
"""


class FilterModule:
    """Filters for the decisions of a deployment."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"judge_first_check": first_check.judge_first_check, "removal_plan": removal.removal_plan}
