"""The filter that validates the settings of the role user_dns."""

from collections.abc import Callable

from ansible_collections.egi.secrets.plugins.plugin_utils.users import dns_settings

DOCUMENTATION = """
name: user_dns
short_description: Internal. Validate the settings of the role user_dns
description:
  - Internal to this collection. It can change in any release.
"""


class FilterModule:
    """Filters for the role user_dns."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"user_dns_problems": dns_settings.user_dns_problems}
