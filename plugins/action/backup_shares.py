"""Submit an operator's key shares to unseal a backup on a temporary server."""

import time
from contextlib import suppress
from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import BundleError, CeremonyError
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import declared_operators, terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import PathStr, option
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, GnupgOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.operator_shares import OperatorShares
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.shares import KeySet
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import lost_secrets, rehearsal_record

_BACKUP_MODULE = "egi.secrets.opened_backup"
_RETIRED_SHARES = (
    "WARNING: a rekey has retired the shares of this backup, so this rehearsal does not count. When it has ended, run "
    "egi.secrets.operate.take_backup, and rehearse again with the new shares."
)
_NOT_RESTORED = (
    "could not be restored, for the reasons in the result. Correct the cause. Then the operators must run this playbook "
    "again. Secrets that were already restored are kept."
)


class Options(ClusterOptions, GnupgOptions):
    # The controller's unseal bundle, which must have the keys of the backup.
    bundle_file: PathStr = option(variable="vault_cluster_bundle_file")
    # Content of a node's unseal bundle, which has the valid keys. If empty, those of `bundle_file` count as valid.
    node_bundle: str = ""
    playbook: str = ""  # The playbook that the next operator must run.
    # File on the controller to which a dated entry is appended after the last share of a rehearsal was tried. If empty,
    # no entry is written.
    record: str = ""
    # If a secret still exists, restore it as `NAME.restored-TIME` in the same folder. The current secret is not changed.
    beside: bool = False


class ActionModule(Operation[Options]):
    """Submit an operator's shares to a temporary server with a backup.

    Decrypts the operator's shares in memory on the controller. `opened_backup` then sends them through standard input to
    `secrets-backup open` on the host, which requires SSH pipelining. After the last share, that program either verifies that
    the backup can be read, or restores the missing secrets of one folder to the cluster. For the restore, it gets temporary
    credentials that can only create secrets in this folder. It does not fail if more shares are needed. It prints how
    many are missing and who holds them. Delegate it to the host where the backup is open. In check mode, it decrypts the
    shares, but submits none, and restores nothing.
    """

    _requires_connection = True

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        state = self.run_on_host(_BACKUP_MODULE, {"beside": options.beside})
        if state.get("failed") or state.get("unreachable"):
            return state
        if options.beside and "suffix" not in state:
            raise CeremonyError(
                "The backup program on this host is too old for beside=true. No share was sent. Run "
                "egi.secrets.deploy.backup, and `systemctl stop secrets-backup-open` on the host. Then run this again."
            )
        in_backup = bundle.parse(state["bundle"], "in the backup", bundle.USE_ANOTHER_BACKUP)
        # Accept only known unseal bundles. Otherwise a compromised host could trick operators into decrypting any message
        # that was encrypted to their PGP keys.
        current = bundle.require(options.bundle_file)
        if in_backup.bundle_id not in current.known_ids:
            raise CeremonyError(
                f"The keys of the backup ({in_backup.bundle_id[:12]}) do not belong to this controller's unseal bundle. No "
                "share was sent. Run egi.secrets.operate.unseal, which fetches the newest bundle, and try again. If that "
                "does not help, compare the unseal bundles of the operators, and find out which host sent this backup."
            )
        with suppress(BundleError):
            current = bundle.parse(options.node_bundle, "on the node")
        retired = in_backup.bundle_id != current.bundle_id
        own = OperatorShares(in_backup.keys, options.gnupg_homes)
        shares = {str(share.index): key.reveal() for share, key in zip(own.selected, own.decrypt(), strict=True)}
        if self.check_mode:
            return {"changed": bool(shares), "done": False, "message": "No share was submitted."}
        if shares:
            state = self.run_on_host(_BACKUP_MODULE, {"shares": shares, "retired": retired}, secret=True)
        if not state.get("failed") and state["folder"] and len(state["given"]) >= state["threshold"]:
            leader, _ = active_node(options.connect())
            with (
                session.as_operator(self.login.with_role("configurator"), leader) as server,
                lost_secrets.writer(server, state["folder"], state.get("suffix", "")) as login,
            ):
                state = self.run_on_host(_BACKUP_MODULE, {"login": login}, secret=True)
        if state.get("failed") or state.get("unreachable"):
            return state
        recorded = self._record_rehearsal(options.record, state, in_backup.keys, retired=retired)
        if state["problem"]:
            again = f"All operators run {options.playbook} again."
            return {"failed": True, "msg": f"{state['problem']}. The shares were discarded. {again}{recorded}"}
        declared = declared_operators.by_name(self.optional_variable("vault_cluster_operators"), "name")
        message = (
            lost_secrets.outcome(state)
            if state["done"]
            else lost_secrets.missing(state, in_backup.keys, options.playbook, declared)
        )
        if not shares and not state["done"]:
            message = f"{lost_secrets.no_share(in_backup.keys)} {message}"
        if retired and not state["folder"]:
            message = f"{message} {_RETIRED_SHARES}"
        terminal.conclude(message + recorded)
        result = {"changed": bool(shares), "done": state["done"], "message": message + recorded}
        if not_restored := state.get("not_restored"):
            return result | {"failed": True, "msg": f"{len(not_restored)} of the secrets {_NOT_RESTORED}"}
        return result

    def _record_rehearsal(self, file: str, state: dict[str, Any], keys: KeySet, *, retired: bool) -> str:
        """Record the result of a restore rehearsal in `file`, and return a message for the operator."""
        if not file or state["folder"] or not (state["done"] or state["problem"]):
            return ""
        host = self._task.delegate_to or self.variables["inventory_hostname"]
        rehearsal_record.add(
            Path(file).expanduser(), rehearsal_record.entry(state, keys, host, time.time(), retired=retired)
        )
        return f" This is recorded in {file}."
