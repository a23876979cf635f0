"""The filter with which roles decide whether some nodes are a majority."""

from __future__ import annotations

from collections.abc import Callable

from ansible_collections.egi.secrets.plugins.module_utils.common import quorum

DOCUMENTATION = """
name: is_majority
author: EGI Cloud secret management
version_added: 1.7.0
short_description: Internal. Check whether a number of nodes is a majority of a total
description:
  - Internal to the roles of this collection. A release may change it.
"""


class FilterModule:
    """Filters for the quorum."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"is_majority": quorum.is_majority}
