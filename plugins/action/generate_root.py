"""Generate a root token with key shares.

The shares never appear in Ansible variables, task arguments or results. This process reads them from gpg through a pipe, and
passes them directly to the SSH connection.
"""

from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    BundleOptions,
    OperatorOptions,
    ProductOptions,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import root_shares

_RESULT_KEYS = ("failed", "msg", "unreachable", "changed", "nonce", "given", "message", "messages", "now", "warnings")


class Options(BundleOptions, OperatorOptions, ProductOptions):
    socket: str  # Path of the server's Unix socket.
    operator: str
    records: list[str] = []  # The nodes' records of the attempt, as JSON.
    now: float  # Time of the active node, in seconds since the epoch.


class ActionModule(Operation[Options]):
    """Generate a root token with key shares.

    Decrypts the operator's shares in memory on the controller. `root_attempt` then submits them on the active node. They are
    sent through standard input, which requires SSH pipelining. It does not fail if more shares are needed, but says
    how many are missing and who holds them. Delegate it to the active node.
    """

    _requires_connection = True

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        server = root_shares.module_options(product_named(options.product), options.socket) | {"operator": options.operator}

        def run_on_node(attempt: dict[str, Any]) -> dict[str, Any]:
            response = self.run_on_host("egi.secrets.root_attempt", server | attempt, secret=bool(attempt["shares"]))
            return {name: response[name] for name in _RESULT_KEYS if name in response}

        bundle = options.read_bundle(self.variables, prefer_option=self.check_mode)
        result = root_shares.continue_attempt(
            bundle,
            options.share_holders(),
            run_on_node,
            operator=options.operator,
            records=options.records,
            now=options.now,
            gnupg_homes=options.gnupg_homes,
            check_mode=self.check_mode,
        )
        if "record" in result:
            for message in result["messages"]:
                terminal.say(message)
            if options.gnupg_homes:  # without keyrings, this call only starts the attempt, and another one follows
                terminal.conclude(result["missing"])
        return result
