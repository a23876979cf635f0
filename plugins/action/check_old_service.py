"""Check that an old Vault is available, can be migrated, and has not changed."""

import time
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.module_utils.errors import MigrationError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import arguments, migration_step, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import (
    obstacles,
    old_service,
    records,
)


class ActionModule(migration_step.MigrationStep):
    """Check that an old Vault is available, can be migrated, and has not changed.

    It always requires an active node. Only the checks of `target` and `unchanged_since` need a token.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.OLD_CLUSTER,
        **specs.PRODUCT,
        "target": {"type": "dict"},  # Require that it can be migrated to this service. See `survey_old_service`.
        "down": {"type": "list", "elements": "str", "default": []},  # Old hosts that are expected to be down.
        "until": {"type": "str"},  # With `target`, fail if this deadline for closing the old access is past.
        # With `target`, only warn about a secrets engine that the new servers cannot run.
        "accept_data_loss": {"type": "bool", "default": False},
        "unchanged_since": {"type": "path"},  # Require the same secrets and lockers as in this snapshot on the controller.
    }

    def step(self, options: dict[str, Any]) -> dict[str, Any]:
        """Check that an old Vault is available, can be migrated, and has not changed."""
        if options["target"] is not None:
            self._require_migratable(options)
        if options["unchanged_since"] is not None:
            _require_unchanged(options)
        elif options["target"] is None:  # both checks above already require an active node
            old_service.active(arguments.connection(options))
        return {"changed": False}

    def _require_migratable(self, options: dict[str, Any]) -> None:
        with migration_step.old_login(options) as server:
            facts = old_service.survey(server, content=False)
        facts["addresses"] = [node["url"] for node in options["nodes"]]
        target = migration_step.target(options)
        problems = obstacles.blockers(facts, target)
        if options["until"] is not None and migration_step.until(options) < time.time():
            problems.append("migration_until has passed. Set it to the day on which legacy access will be closed.")
        if not options["accept_data_loss"]:
            problems += obstacles.lost_data(facts, target)
        if problems:
            raise MigrationError("\n".join([*problems, "Nothing was changed."]))
        # These are only warnings. The cutover itself checks whether it can block access to each old host.
        for problem in (*migration_step.host_problems(options), *obstacles.dead_mounts(facts, target)):
            self.warn(problem)


def _require_unchanged(options: dict[str, Any]) -> None:
    with migration_step.old_login(options) as server:
        changes = records.compare(server, Path(options["unchanged_since"])).changes
    if changes:
        raise MigrationError(
            f"The old service has changed after user access was blocked: {changes}. A client is writing from "
            "migration_operator_addresses, or through a port that is not in migration_old_ports."
        )
