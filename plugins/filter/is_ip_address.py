"""The filter with which roles validate IP addresses."""

from collections.abc import Callable

from ansible_collections.egi.secrets.plugins.module_utils import values

DOCUMENTATION = """
name: is_ip_address
short_description: Internal. Validate an IP address
description:
  - Internal to this collection. It can change in any release.
"""


class FilterModule:
    """Filters for IP addresses."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"is_ip_address": values.is_ip_address}
