"""Checks the end of a rolling restart."""

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.rolling_nodes import rolling_nodes
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import rolling


def check_finished(task: Operation) -> Findings:
    """Check that no node has a pending restart."""
    pending = rolling.order(rolling_nodes(task.hosts()))
    problem = (
        f"A restart is still pending on {', '.join(pending)}. egi.secrets.operate.show_status shows why. Then run "
        f"{task.variable('rolling_restart_playbook')} again."
    )
    return Findings([problem] if pending else [])
