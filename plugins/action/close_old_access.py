"""Revoke the old Vault's tokens, and delete its auth methods, roles, policies and groups."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import MigrationError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import migration_step
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.migration_step import MigrationStep, NewClusterOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.migration import closing, old_access, rehearsal


class Options(NewClusterOptions):
    uses: list[dict[str, Any]] = []  # Each node's record of when old logins were last used.
    unread_nodes: list[str] = []  # The nodes whose record is not in `uses`. They count as a lockout.
    shut_out: bool = False  # Close the old access even if users still need it.
    copy_bundle: str | None = None  # For the rehearsal: the copy's unseal bundle, whose root token is used.


class ActionModule(MigrationStep[Options]):
    """Revoke the old Vault's tokens, and delete its auth methods, roles, policies and groups.

    It keeps the objects that the inventory declares. It logs in with the role `configurator`. If a step fails, it completes
    the other steps, and then fails with a list of what remains.
    """

    @override
    def step(self, options: Options) -> dict[str, Any]:
        if options.copy_bundle:
            return {"changed": True, "message": "" if self.check_mode else _rehearse_removal(options, options.copy_bundle)}
        leader, _ = active_node(options.connect())
        with session.as_operator(self.login.with_role("configurator"), leader) as server:
            record = old_access.read(server)
            if record == old_access.Record():
                return {"changed": False, "message": "No legacy access is enabled."}
            closing.require_declared_logins(server)
            losses = closing.losses(server, record, options.uses)
            if options.unread_nodes:
                losses.append(
                    f"The record of old logins on {', '.join(options.unread_nodes)} could not be read, so the closing "
                    "may lock out clients that have logged in only there. If the node is down, wait for it. Otherwise run "
                    "egi.secrets.site, which starts the recording."
                )
            if losses and not (self.check_mode or options.shut_out):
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


def _rehearse_removal(options: Options, bundle: str) -> str:
    """Remove the legacy access from the rehearsal copy of the old Vault, and return a report.

    Raises:
        MigrationError: something could not be removed.
    """
    with options.root_login(migration_step.new_bundle(bundle)) as server:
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
