"""Whether the role vault_config can configure the cluster."""

from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils.common.quorum import is_majority
from .view import field


def serves_requests(results: Sequence[Mapping[str, Any]], members: int) -> bool:
    """Return whether a node is active, or a majority is unsealed. In that case, requests wait for the election.

    Args:
        results: of member_state on each host of the play. A host that is skipped, or whose server is down, has no `health`.
        members: the size of the cluster, with the hosts that are not in the play.
    """
    unsealed = sum(field(each, "server", "health", "sealed") is False for each in results)
    return any(field(each, "server", "leader", "is_self") for each in results) or is_majority(unsealed, members)
