"""Checks the settings of auto-unseal, and the revocation of a node's key."""

import re
from collections.abc import Iterator

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.host_results import results_of
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import node_revocation

_DEFAULT_PORT = 8210  # the variables of other hosts lack the role's defaults
_NODE_EXPORTER_PORT = 9100
_UNPRIVILEGED_PORTS = range(1024, 65536)
_MAX_PATIENCE = 90


def check_settings(task: Operation) -> Findings:
    """Check the settings of the task's host, and that the other members have the same."""
    problems = [*_member_problems(task), *_host_problems(task)]
    return Findings([*problems, "See docs/auto-unseal.md."] if problems else [])


def check_revocation(task: Operation) -> Findings:
    """Check that no other member can decrypt the key of the host in `node` any more, and print the next steps."""
    node = task.variable("node")
    revocation = node_revocation.verdict(results_of(task.hosts(), "auto_unseal_revoked"), node)
    if revocation["missed"]:
        port = values.integer(task.optional_variable("auto_unseal_port") or _DEFAULT_PORT)
        return Findings([node_revocation.missed_message(node, revocation["missed"], port)])
    if task.check_mode:
        return Findings()
    if not revocation["has_run"]:
        return Findings(["No member has auto-unseal, so no disk has a key. Nothing was changed."])
    terminal.conclude(node_revocation.next_steps(node, node_missed=revocation["node_missed"]))
    return Findings()


def _member_problems(task: Operation) -> Iterator[str]:
    own_name, port = task.variable("inventory_hostname"), values.integer(task.variable("auto_unseal_port"))
    others = [host for host in task.hosts() if host["inventory_hostname"] != own_name]
    if not all(values.boolean(host.get("auto_unseal_enabled", False)) for host in others):
        yield "auto_unseal_enabled must be the same on all members."
    if any(values.integer(host.get("auto_unseal_port", _DEFAULT_PORT)) != port for host in others):
        yield "auto_unseal_port must be the same on all members."
    of_others = {address for host in others for address in host["vault_peer_addresses"]}
    if shared := sorted(of_others.intersection(task.variable("vault_peer_addresses"))):
        yield (
            f"{task.variable('vault_node_id')} shares {', '.join(shared)} with another member, but tang needs a unique "
            "address for each."
        )


def _host_problems(task: Operation) -> Iterator[str]:
    port = values.integer(task.variable("auto_unseal_port"))
    taken = values.api_ports(task.variable("vault_api_port"), task.optional_variable("vault_server_extra_ports"))
    taken += [values.integer(task.variable("vault_cluster_port")), _NODE_EXPORTER_PORT]
    if port not in _UNPRIVILEGED_PORTS or port in taken:
        yield f"auto_unseal_port is {port}, but must be from 1024 to 65535, and none of {', '.join(map(str, taken))}."
    if not 0 <= (patience := values.integer(task.variable("auto_unseal_patience"))) <= _MAX_PATIENCE:
        yield f"auto_unseal_patience is {patience}, but must be 0 to {_MAX_PATIENCE} seconds."
    if not re.fullmatch("[A-Za-z0-9][A-Za-z0-9._-]*", node := str(task.variable("vault_node_id"))):
        yield f"vault_node_id is '{node}', but auto-unseal needs letters, digits, '.', '_' and '-'."
    if not values.is_ip_address(address := task.variable("__auto_unseal_address")):
        yield f"vault_server_listen_address is '{address}', but auto-unseal needs an IP address."
