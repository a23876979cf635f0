"""Describe an old Vault, and what the migration will change."""

from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import migration_step, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import (
    obstacles,
    old_service,
    survey,
)


class ActionModule(migration_step.MigrationStep):
    """Surveys the old Vault. With `from_snapshot`, delegate it to the first new node. It then needs no token."""

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.OLD_CLUSTER,
        **specs.PRODUCT,
        "target": {"type": "dict", "required": True},  # The new service: `version`, `objects`, `subjects`, `issuer` …
        "down": {"type": "list", "elements": "str", "default": []},  # Old hosts that are expected to be down.
        "from_snapshot": {"type": "bool", "default": False},  # Survey the snapshot that the key holders have opened.
    }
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
