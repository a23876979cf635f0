"""Reports hosts of the group spare whose server is active, such as lost members that have formed a second cluster."""

from ansible_collections.egi.secrets.plugins.module_utils.health.checks.cluster import TWO_CLUSTERS
from ansible_collections.egi.secrets.plugins.module_utils.health.model import Report
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.part_reports import PartInput


def report(part_input: PartInput) -> Report:
    """Report active spare hosts. Without another active node, such a host may be a member that is being replaced."""
    apis = {
        host["inventory_hostname"]: host.get("vault_server_report", {}).get("api", {}) for host in part_input.hosts("vault")
    }
    spares = sorted({name for api in apis.values() for name in api.get("active_spares", [])})
    messages = [f"{name} is in the group spare, but its server is active." for name in spares]
    if active := ", ".join(name for name, api in apis.items() if api.get("role") == "active"):
        remedy = f"{active} is active too, so there are two clusters. Do not unseal any node."
        return Report([TWO_CLUSTERS.found(f"{message} {remedy}") for message in messages])
    advice = "Unless you are replacing that member, see docs/runbooks/recover-quorum.md#two-clusters."
    return Report(notes=[f"{message} {advice}" for message in messages])
