"""Compare the checkout with the inventory that was applied last, and record it."""

from typing import Any, Literal, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import lock_renewal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.checkout_check import CheckoutCheck
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import LoginOptions


class Options(LoginOptions):
    # `read` only warns.
    # `checked` fails instead, if the checkout is behind, or may lack the changes that were applied last.
    # `recorded` also fails if the checkout has uncommitted changes, except in check mode. It then records the checkout.
    state: Literal["read", "checked", "recorded"] = "recorded"


class ActionModule(Operation[Options]):
    """Compare the checkout with the inventory that was applied last, and record it.

    The cluster stores the git commit of the inventory that was applied last, and the operators and PGP keys that runs have
    removed. The action checks that the HEAD of your checkout contains that commit, and that the inventory brings nobody
    back. See docs/playbooks.md#checkouts. Without a login or an active node, it warns that the check was skipped. If
    `egi_secrets_require_current_inventory` is false, it fails only for a removed operator. Runs on the controller, with
    the variables of the group `vault`. Set `run_once`. It never reports a change.

    The result has `compared`, whether this run has read the records; `allowed_recipients`, the operators who may be
    added to a node's backups; `problems`, for the end of the run; `removed_keys` with `outdated_hosts`, the nodes that
    may still encrypt backups to one of them; and `removals_unknown`, why the removed operators are not known, or "".
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        """Compare the checkout with the record, and warn, stop or record as `state` says."""
        locked = bool(self.variables.get(lock_renewal.VARIABLE, {}).get("held"))
        return CheckoutCheck(self, options.state, locked=locked).run(options.login)
