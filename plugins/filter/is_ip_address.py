"""The filter with which roles validate IP addresses."""

from __future__ import annotations

from collections.abc import Callable

from ansible_collections.egi.secrets.plugins.module_utils import values

DOCUMENTATION = """
name: is_ip_address
author: EGI Cloud secret management
version_added: 1.3.0
short_description: Internal. Check whether a value is an IP address
description:
  - Internal to the roles of this collection. A release may change it.
"""


class FilterModule:
    """Filters for IP addresses."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"is_ip_address": values.is_ip_address}
