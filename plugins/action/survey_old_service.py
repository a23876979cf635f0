"""Describe an old Vault, and what the migration will change."""

from __future__ import annotations

from typing import Any

from ansible_collections.egi.secrets.plugins.module_utils.migration import (
    obstacles,
    old_service,
    survey,
)
from ansible_collections.egi.secrets.plugins.plugin_utils import migration_step


class ActionModule(migration_step.MigrationStep):
    """See plugins/modules/survey_old_service.py."""

    _requires_connection = True

    def step(self, options: dict[str, Any]) -> dict[str, Any]:
        """Describe an old Vault, and what the migration will change."""
        if options["from_snapshot"]:
            facts = self.call_key_holder({"do": "survey"})["facts"]
        else:
            with migration_step.old_login(options) as server:
                facts = old_service.survey(server, content=True)
            facts["host_problems"] = migration_step.host_problems(options)
            facts["addresses"] = [node["url"] for node in options["nodes"]]
        target = migration_step.target(options)
        return {"changed": False, "report": survey.report(facts, target), "blockers": obstacles.blockers(facts, target)}
