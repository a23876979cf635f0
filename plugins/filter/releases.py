"""Filters for the releases of the server."""

from collections.abc import Callable

from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import newest_release, rolling

DOCUMENTATION = """
name: releases
short_description: Internal. Choose and compare releases of the server
description:
  - Internal to this collection. It can change in any release.
"""


class FilterModule:
    """Filters for releases of the server."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {
            "newer_release_pattern": newest_release.newer_release_pattern,
            "release_list_url": newest_release.release_list_url,
            "releases_in_use": rolling.releases_in_use,
        }
