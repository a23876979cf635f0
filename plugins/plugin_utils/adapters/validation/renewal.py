"""Checks the automatic renewal of this node's certificate."""

import json

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings

_RENEWAL_FAILED = 1  # exit code of secrets-certificate if the node has a usable certificate


def check_result(task: Operation) -> Findings:
    """Check the result of `secrets-certificate renew`. An outage of the CA must not block repairs of the service."""
    host, run = task.variable("inventory_hostname"), task.variable("__node_certificate_run")
    code, error = run.get("rc"), run.get("stderr", "")
    if code != 0 and not (code == _RENEWAL_FAILED and task.variables["vault_server_state"]["tls"]["file"] is not None):
        not_pointed = task.variables.get("endpoint_failover_pointed", {}).get("msg")
        parts = [f"{host} has no usable certificate.", error, not_pointed, "See docs/acme.md, and run this playbook again."]
        return Findings([" ".join(filter(None, parts))])
    warnings = [f"{host} keeps its old certificate, and its timer tries again. {error}"] if code else []
    if missing_names := json.loads(run["stdout"] or "{}").get("warnings"):
        warnings.append(f"{host}: {' '.join(missing_names)}")
    return Findings(warnings=[f"{warning} See docs/acme.md." for warning in warnings])
