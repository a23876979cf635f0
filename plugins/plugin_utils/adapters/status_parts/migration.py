"""Reports legacy access that is still enabled after a migration."""

from ansible_collections.egi.secrets.plugins.module_utils.health.checks.configuration import OLD_LOGINS
from ansible_collections.egi.secrets.plugins.module_utils.health.model import (
    Report,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.part_reports import PartInput


def report(part_input: PartInput) -> Report:
    """Report the legacy access that the migration role found in read-old-access.yml.

    This module has no `command` function, because finding that access requires a token.
    """
    old_access = part_input.variables.get("migration_old_access") or {}
    return Report([OLD_LOGINS.found(message) for message in old_access.get("todo", [])], list(old_access.get("notes", [])))
