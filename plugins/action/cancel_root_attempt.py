"""Cancel the generation of a root token."""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ProductOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import root_shares


class Options(ProductOptions):
    socket: str  # Path of the server's Unix socket.
    # From the result of `root_token`: whether it has found something to discard, and the record that the nodes keep.
    discarded: bool
    record: str


class ActionModule(Operation[Options]):
    """Cancel the attempt in progress, whoever has started it. Delegate it to the active node."""

    _requires_connection = True

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        server = root_shares.module_options(product_named(options.product), options.socket)
        result = self.run_on_host("egi.secrets.root_attempt", {**server, "cancel": True})
        if not (result.get("failed") or result.get("unreachable")):
            terminal.conclude(
                root_shares.cancel_message(
                    cancelled=result["changed"],
                    discarded=options.discarded,
                    recorded=bool(options.record),
                    check_mode=self.check_mode,
                )
            )
        return {name: result[name] for name in ("failed", "unreachable", "msg", "changed") if name in result}
