"""Revoke the old Vault's tokens, and delete its auth methods, roles, policies and groups."""

from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.module_utils.errors import MigrationError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import arguments, migration_step, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import (
    closing,
    old_access,
    rehearsal,
)


class ActionModule(migration_step.MigrationStep):
    """Revoke the old Vault's tokens, and delete its auth methods, roles, policies and groups.

    It keeps the objects that the inventory declares. It logs in with the role `configurator`. If a step fails, it completes
    the other steps, and then fails with a list of what remains.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.CLUSTER,
        **specs.GNUPG,
        "uses": {"type": "list", "elements": "dict", "default": []},  # Each node's record of when old logins were last used.
        # The nodes whose record is not in `uses`. They count as a lockout.
        "unread_nodes": {"type": "list", "elements": "str", "default": []},
        "shut_out": {"type": "bool", "default": False},  # Close the old access even if users still need it.
        "copy_bundle": {"type": "str"},  # For the rehearsal: the copy's unseal bundle, whose root token is used.
    }

    def step(self, options: dict[str, Any]) -> dict[str, Any]:
        """Revoke the old Vault's tokens, and delete its auth methods, roles, policies and groups."""
        if options.get("copy_bundle"):
            return {"changed": True, "message": "" if self.check_mode else _rehearse_removal(options)}
        leader, _ = active_node(arguments.connection(options))
        with session.as_operator(options | {"login_role": "configurator"}, leader) as server:
            record = old_access.read(server)
            if record == old_access.Record():
                return {"changed": False, "message": "No legacy access is enabled."}
            closing.require_declared_logins(server)
            losses = closing.losses(server, record, options["uses"])
            if options["unread_nodes"]:
                losses.append(
                    f"The record of old logins on {', '.join(options['unread_nodes'])} could not be read, so the closing "
                    "may lock out clients that have logged in only there. If the node is down, wait for it. Otherwise run "
                    "egi.secrets.site, which starts the recording."
                )
            if losses and not (self.check_mode or options["shut_out"]):
                raise MigrationError(
                    "\n".join([*losses, "To remove their access anyway, add -e shut_out=true. Nothing was changed."])
                )
            if self.check_mode:
                lines = [f"Would be closed: {closing.listed(record.objects)}.", closing.BATCH_TOKENS]
                return {"changed": True, "message": "\n".join([*lines, *losses])}
            outcome = closing.close(server, record)
        lines = [f"Closed: {outcome.closed}.", *outcome.notes, *outcome.next_steps, *losses]
        if not outcome.failures:
            return {"changed": True, "message": "\n".join(lines)}
        lines += [
            "These steps failed. All other steps are complete:",
            *(f"  {failure}" for failure in outcome.failures),
            f"The record of the migration is kept. Correct the causes, and run {old_access.CLOSE} again. If something "
            "cannot be removed, see docs/migration.md#if-the-closing-fails.",
        ]
        return {"changed": True, "failed": True, "msg": "\n".join(lines)}


def _rehearse_removal(options: dict[str, Any]) -> str:
    """Remove the legacy access from the rehearsal copy of the old Vault, and return a report.

    Raises:
        MigrationError: something could not be removed.
    """
    with migration_step.root_login(options, migration_step.new_bundle(options["copy_bundle"])) as server:
        record = old_access.read(server)
        expected = [*rehearsal.leases_not_tried(server), *closing.losses(server, record, [])]
        outcome = closing.close(server, record)
        lines = [
            f"Closed on the copy: {outcome.closed}.",
            *rehearsal.remaining_credentials(server),
            *outcome.notes,
            *expected,
        ]
    if outcome.failures:
        lines += [
            f"These steps failed on the copy, and would also fail in {old_access.CLOSE}:",
            *(f"  {failure}" for failure in outcome.failures),
            "Remove these objects from the old service before the cutover, and run the rehearsal again. For an auth method, "
            "use `vault auth disable <path>`.",
        ]
        raise MigrationError("\n".join(lines))
    return "\n".join(lines)
