"""Checks the result of an unseal, which can take several calls of the action."""

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import unseal_calls


def check_unseal(task: Operation) -> Findings:
    """Fail if a node could not be unsealed. Otherwise say which shares are missing."""
    first, last = task.variable("__vault_cluster_first_unseal"), task.variable("vault_cluster_unseal")
    messages = last.get("messages", [])
    if failures := unseal_calls.remaining_failures(first, last):
        return Findings([*failures, *messages])
    terminal.conclude("\n".join(messages))
    return Findings()
