"""Filters for the role migration."""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.host_results import results_of
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import decisions

DOCUMENTATION = """
name: migration
short_description: Internal. Evaluate the files that a migration has read
description:
  - Internal to this collection. It can change in any release.
"""


def migration_record(hosts: Iterable[Mapping[str, Any]]) -> dict[str, Any]:
    """Return the state of the migration, from the variables of the hosts of the play."""
    return decisions.record(results_of(hosts, "__migration_state_file"))


class FilterModule:
    """Filters for the role migration."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"migration_record": migration_record, "scripts_with_secrets": decisions.scripts_with_secrets}
