"""Filters for `team_secrets_teams`."""

from collections.abc import Callable, Mapping
from typing import Any

from ansible.errors import AnsibleFilterError

from ansible_collections.egi.secrets.plugins.module_utils.errors import DeclarationError
from ansible_collections.egi.secrets.plugins.plugin_utils.teams import declaration, objects

DOCUMENTATION = """
name: teams
short_description: Internal. Turn teams into declarations
description:
  - Internal to this collection. It can change in any release.
"""


def team_objects(teams: object, service: Mapping[str, Any]) -> dict[str, list[dict[str, Any]]]:
    """Return the mounts, logins, policies, groups and quotas of teams, for the role vault_config.

    Args:
        teams: `team_secrets_teams`.
        service: settings of the service, and its `product` and `version`: see `objects.declared`.
    """
    try:
        found = declaration.read(teams)
        declaration.refuse_server_without_approvals(found, service["product"], str(service["version"]))
    except DeclarationError as error:
        raise AnsibleFilterError(str(error)) from None
    return objects.declared(found, service)


class FilterModule:
    """Filters for teams."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"team_objects": team_objects}
