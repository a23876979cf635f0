"""Checks that a host is the right one for a server, before anything is installed, stopped or wiped."""

from ansible_collections.egi.secrets.plugins.module_utils import values
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.validation.findings import Findings

_REQUIREMENTS = "docs/runbooks/replace-site.md#host-requirements"


def check_identity(task: Operation) -> Findings:
    """Check that the host has neither another server nor another node. Needs the result of the module other_servers."""
    name = task.optional_variable("vault_server_target") or task.variable("inventory_hostname")
    found = task.variable("__vault_server_others")
    if found["refused"]:
        problem = (
            f"{name} has files of a server that this collection did not install: {', '.join(found['refused'])}. A new "
            "server would overwrite them, or take their names without their secrets. Use another host, or archive these "
            f"files and move them away. See {_REQUIREMENTS}. Nothing was changed."
        )
        return Findings([problem], stops=True)
    if not found["another_node"] or values.boolean(task.optional_variable("__vault_server_may_be_another") or False):
        return Findings()
    (host,) = task.hosts([name])
    problem = (
        f"The SSH connection to {name} ({host.get('ansible_host', name)}) has reached the node {found['another_node']}. "
        "Correct its ansible_host, its DNS record or your ~/.ssh/config. If its address now belongs to that node, delete "
        f"{name} from the inventory. To give a host another name, see {_REQUIREMENTS}. Nothing was changed on this host."
    )
    return Findings([problem], stops=True)


def check_architecture(task: Operation) -> Findings:
    """Check that the release is for the host's architecture."""
    of_host = task.variables["ansible_facts"]["egi_secrets_architecture"]
    of_release = task.variable("vault_server_release")["architecture"]
    if not of_release or of_release == of_host:
        return Findings()
    problem = (
        f"{task.variable('inventory_hostname')} has the architecture {of_host}, but the release from vault_server_source "
        f"'{task.variable('vault_server_source')}' is for {of_release}. All nodes need the architecture of the release. "
        "The source pypi supports x86_64; for another one, use the source upstream with "
        "vault_server_upstream_architecture. Nothing was changed."
    )
    return Findings([problem])
