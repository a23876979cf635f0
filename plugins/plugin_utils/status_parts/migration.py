"""Reports legacy access that is still enabled after a migration."""

from __future__ import annotations

from ansible_collections.egi.secrets.plugins.module_utils.health.checks.configuration import OLD_LOGINS
from ansible_collections.egi.secrets.plugins.module_utils.health.model import (
    Report,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.part_reports import PartInput


def report(part_input: PartInput) -> Report:
    """Return what read-old-access.yml of the role migration has found. That needs a token, so there is no `command`."""
    old_access = part_input.variables.get("migration_old_access") or {}
    return Report([OLD_LOGINS.found(message) for message in old_access.get("todo", [])], list(old_access.get("notes", [])))
