"""Filters for the role vault_config."""

from collections.abc import Callable

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import configurable
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import decisions

DOCUMENTATION = """
name: configurable
short_description: Internal. Decide whether and how the cluster can be configured
description:
  - Internal to this collection. It can change in any release.
"""


class FilterModule:
    """Filters for the role vault_config."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {
            "first_root_token_is_valid": decisions.first_root_token_is_valid,
            "serves_requests": configurable.serves_requests,
        }
