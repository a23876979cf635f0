"""Checks the generic names in the inventory. Needs no host, no DNS and no secret."""

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
from ansible_collections.egi.secrets.plugins.plugin_utils.failover import generic_names


def check_entries(task: Operation) -> Findings:
    """Check the entries of endpoint_names."""
    return Findings(generic_names.name_problems(task.variable("endpoint_failover_names")))


def check_movable(task: Operation) -> Findings:
    """Check that a DynDNS service can move the generic names, if there are any."""
    names = task.variable("endpoint_failover_names")
    if not names or generic_names.movable_names(names, task.variable("endpoint_failover_dyndns_url")):
        return Findings()
    problem = (
        "The inventory has no endpoint_failover_dyndns_url, so this playbook cannot move "
        f"{', '.join(entry['name'] for entry in names)}. Change the records in your DNS yourself, and wait for their TTL "
        "(docs/dns.md)."
    )
    return Findings([problem])
