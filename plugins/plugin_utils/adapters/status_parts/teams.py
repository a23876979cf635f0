"""Reports policies that can bypass a team's approval. Finding them needs an operator's token."""

from ansible_collections.egi.secrets.plugins.module_utils.health.checks.teams import BYPASS
from ansible_collections.egi.secrets.plugins.module_utils.health.model import Report
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.part_reports import PartInput


def report(part_input: PartInput) -> Report:
    """Report the approval bypasses that the drift check found."""
    compared = part_input.variables.get("team_secrets_compared") or {}  # empty without a login
    return Report.of(map(BYPASS.found, compared.get("bypasses", ())))
