"""Filters for the generic names."""

from collections.abc import Callable

from ansible_collections.egi.secrets.plugins.plugin_utils.failover import generic_names

DOCUMENTATION = """
name: names
short_description: Internal. Evaluate the generic names
description:
  - Internal to this collection. It can change in any release.
"""


class FilterModule:
    """Filters for the entries of endpoint_names."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {
            "aliases": generic_names.aliases,
            "movable_names": generic_names.movable_names,
        }
