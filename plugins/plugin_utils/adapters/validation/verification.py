"""Checks at the end of a deployment what its earlier steps have only warned about."""

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.play_hosts import PlayHosts
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings


def check_dyndns(task: Operation) -> Findings:
    """Check the test updates that the checkers have sent in this run. A failure is expected while a DNS host is down."""
    groups, hostvars = task.variables["groups"], task.variables["hostvars"]
    if {*groups.get("dns", ()), *groups.get("dyndns", ())}.intersection(PlayHosts.read(task.variables).down):
        return Findings()
    updates = (hostvars[node].get("endpoint_failover_dyndns_trial", {}) for node in groups.get("vault", ()))
    return Findings([update.get("stderr") or update["msg"] for update in updates if update.get("rc")])
