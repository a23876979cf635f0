"""The filter with which revoke_node_key decides whether it has succeeded."""

from collections.abc import Callable, Iterable

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.host_results import results_of
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster.view import HostVars
from ansible_collections.egi.secrets.plugins.plugin_utils.keys.node_revocation import Revocation, verdict

DOCUMENTATION = """
name: node_revocation
short_description: Internal. Decide whether the key of a node is revoked
description:
  - Internal to this collection. It can change in any release.
"""


def node_revocation(members: Iterable[HostVars], node: str) -> Revocation:
    """Return the outcome of revoking the key of `node`, from the variables of all members."""
    return verdict(results_of(members, "auto_unseal_revoked"), node)


class FilterModule:
    """The filter `egi.secrets.node_revocation`."""

    def filters(self) -> dict[str, Callable[..., object]]:
        """Return the filters by name."""
        return {"node_revocation": node_revocation}
