"""Whether the role vault_config can configure the cluster, and whether it must use the first root token."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..common.quorum import is_majority
from .view import field


def serves_requests(results: Sequence[Mapping[str, Any]], members: int) -> bool:
    """Return whether a node is active, or a majority is unsealed. In that case, requests wait for the election.

    Args:
        results: of member_state on each host of the play. A host that is skipped, or whose server is down, has no `health`.
        members: the size of the cluster, with the hosts that are not in the play.
    """
    unsealed = sum(field(each, "server", "health", "sealed") is False for each in results)
    return any(field(each, "server", "leader", "is_self") for each in results) or is_majority(unsealed, members)


def first_root_token_is_valid(bundles: Iterable[str]) -> bool:
    """Return whether there is an unseal bundle, and none of its copies (JSON text) records the revocation."""
    revoked = [json.loads(bundle)["root_token"]["revoked_at"] for bundle in bundles]
    return bool(revoked) and not any(revoked)
