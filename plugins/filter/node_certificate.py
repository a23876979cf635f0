"""The filter that validates the settings of the role node_certificate."""

from collections.abc import Callable

from ansible_collections.egi.secrets.plugins.plugin_utils.tls import renewal_settings

DOCUMENTATION = """
name: node_certificate
short_description: Internal. Validate the settings of the role node_certificate
description:
  - Internal to this collection. It can change in any release.
"""


class FilterModule:
    """Filters for the role node_certificate."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"node_certificate_problems": renewal_settings.node_certificate_problems}
