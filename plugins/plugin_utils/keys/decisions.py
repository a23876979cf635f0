"""What the roles decide from the text of an unseal bundle. Only the fields that a decision needs must be valid."""

import json
from collections.abc import Iterable, Mapping, Sequence
from typing import TypedDict

from .shares import NODE_PREFIX


class AfterRekey(TypedDict):
    """What the role auto_unseal does after the steps of a rekey."""

    test: bool  # check that the nodes can decrypt their new shares
    may_remove: bool  # no valid or pending share needs the keys of the nodes


def after_rekey(bundle: str) -> AfterRekey:
    """Decide whether the nodes need their keys for auto-unseal.

    Args:
        bundle: the unseal bundle, as JSON.
    """
    content = json.loads(bundle)
    shares: Sequence[Mapping[str, str]] = content["shares"]
    finished = content.get("pending") is None
    nodes_hold_shares = any(share["operator"].startswith(NODE_PREFIX) for share in shares)
    return {"test": finished and nodes_hold_shares, "may_remove": finished and not nodes_hold_shares}


def first_root_token_is_valid(bundles: Iterable[str]) -> bool:
    """Return whether there is an unseal bundle, and none of its copies (JSON text) records the revocation."""
    revoked = [json.loads(bundle)["root_token"]["revoked_at"] for bundle in bundles]
    return bool(revoked) and not any(revoked)
