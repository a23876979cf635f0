"""The filter with which roles decide whether some nodes are a majority."""

from collections.abc import Callable

from ansible_collections.egi.secrets.plugins.module_utils.common import quorum

DOCUMENTATION = """
name: is_majority
short_description: Internal. Decide whether some nodes are a majority
description:
  - Internal to this collection. It can change in any release.
"""


class FilterModule:
    """Filters for the quorum."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"is_majority": quorum.is_majority}
