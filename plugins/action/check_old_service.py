"""Check that an old Vault is available, can be migrated, and has not changed."""

import time
from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import MigrationError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import migration_step
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.migration_step import MigrationStep, OldClusterOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import PathStr
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ProductOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import obstacles, old_service, records
from ansible_collections.egi.secrets.plugins.plugin_utils.migration.target import Target


class Options(OldClusterOptions, ProductOptions):
    target: dict[str, Any] | None = None  # Require that it can be migrated to this service. See `survey_old_service`.
    down: list[str] = []  # Old hosts that are expected to be down.
    until: str | None = None  # With `target`, fail if this deadline for closing the old access is past.
    accept_data_loss: bool = False  # With `target`, only warn about a secrets engine that the new servers cannot run.
    unchanged_since: PathStr | None = None  # Require the same secrets and lockers as in this snapshot on the controller.


class ActionModule(MigrationStep[Options]):
    """Check that an old Vault is available, can be migrated, and has not changed.

    It always requires an active node. Only the checks of `target` and `unchanged_since` need a token.
    """

    @override
    def step(self, options: Options) -> dict[str, Any]:
        if options.target is not None:
            self._require_migratable(options, migration_step.target(options.product, options.target))
        if options.unchanged_since is not None:
            _require_unchanged(options, Path(options.unchanged_since))
        elif options.target is None:  # both checks above already require an active node
            old_service.active(options.connect())
        return {"changed": False}

    def _require_migratable(self, options: Options, target: Target) -> None:
        with options.old_login() as server:
            facts = old_service.survey(server, content=False)
        facts["addresses"] = [node["url"] for node in options.nodes]
        problems = obstacles.blockers(facts, target)
        if options.until is not None and migration_step.until(options.until) < time.time():
            problems.append("migration_until has passed. Set it to the day on which legacy access will be closed.")
        if not options.accept_data_loss:
            problems += obstacles.lost_data(facts, target)
        if problems:
            raise MigrationError("\n".join([*problems, "Nothing was changed."]))
        # These are only warnings. The cutover itself checks whether it can block access to each old host.
        for problem in (*options.host_problems(options.down), *obstacles.dead_mounts(facts, target)):
            self.warn(problem)


def _require_unchanged(options: Options, snapshot: Path) -> None:
    with options.old_login() as server:
        changes = records.compare(server, snapshot).changes
    if changes:
        raise MigrationError(
            f"The old service has changed after user access was blocked: {changes}. A client is writing from "
            "migration_operator_addresses, or through a port that is not in migration_old_ports."
        )
