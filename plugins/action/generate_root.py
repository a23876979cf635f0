"""Generate a root token with key shares.

The shares never appear in Ansible variables, task arguments or results. This process reads them from gpg through a pipe, and
passes them directly to the SSH connection.
"""

from typing import Any, ClassVar

from ansible_collections.egi.secrets.plugins.module_utils.products import product_named
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import arguments, specs
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import root_shares

_RESULT_KEYS = ("failed", "msg", "unreachable", "changed", "nonce", "given", "message", "messages", "now", "warnings")


class ActionModule(Operation):
    """Generate a root token with key shares.

    Decrypts the operator's shares in memory on the controller. `root_attempt` then submits them on the active node. They are
    sent through standard input, which requires SSH pipelining. It does not fail if more shares are needed. `missing` says
    how many are missing and who holds them. Delegate it to the active node.
    """

    OPTIONS: ClassVar[specs.Spec] = {
        **specs.KEYS,
        **specs.BUNDLE,
        **specs.OPERATORS,
        **specs.PRODUCT,
        "operator": {"type": "str", "required": True},
        "records": {"type": "list", "elements": "str", "default": []},  # The nodes' records of the attempt, as JSON.
        "now": {"type": "float", "required": True},  # Time of the active node, in seconds since the epoch.
    }
    _requires_connection = True

    def operate(self, options: dict[str, Any]) -> dict[str, Any]:
        """Generate a root token with key shares."""
        product = product_named(options["product"])

        def run_on_node(attempt: dict[str, Any]) -> dict[str, Any]:
            server = {
                "socket": product.paths["socket"],
                "attempt_path": product.api["generate_root_attempt"],
                "update_path": product.api["generate_root_update"],
                "operator": options["operator"],
            }
            response = self.run_on_host("egi.secrets.root_attempt", server | attempt, secret=bool(attempt["shares"]))
            return {name: response[name] for name in _RESULT_KEYS if name in response}

        bundle = arguments.bundle(options, self.variables, check_mode=self.check_mode)
        return root_shares.continue_attempt(
            options, bundle, arguments.operators(options), run_on_node, check_mode=self.check_mode
        )
