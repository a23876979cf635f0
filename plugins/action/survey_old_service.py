"""Describe an old Vault, and what the migration will change."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import migration_step
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.migration_step import MigrationStep, OldClusterOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ProductOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import obstacles, old_service, survey


class Options(OldClusterOptions, ProductOptions):
    target: dict[str, Any]  # The new service: `version`, `objects`, `subjects`, `issuer` …
    down: list[str] = []  # Old hosts that are expected to be down.
    from_snapshot: bool = False  # Survey the snapshot that the key holders have opened.


class ActionModule(MigrationStep[Options]):
    """Surveys the old Vault. With `from_snapshot`, delegate it to the first new node. It then needs no token."""

    _requires_connection = True

    @override
    def step(self, options: Options) -> dict[str, Any]:
        if options.from_snapshot:
            facts = self.call_key_holder({"do": "survey"})["facts"]
        else:
            with options.old_login() as server:
                facts = old_service.survey(server, content=True)
            facts["host_problems"] = options.host_problems(options.down)
            facts["addresses"] = [node["url"] for node in options.nodes]
        target = migration_step.target(options.product, options.target)
        return {"changed": False, "report": survey.report(facts, target), "blockers": obstacles.blockers(facts, target)}
