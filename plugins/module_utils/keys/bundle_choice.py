"""Chooses among the copies of the unseal bundle.

The newest copy is not always the right one. After a restore, another operator's controller has the keys of a rekey that the
restore has undone. After an abandoned restore, a controller has keys that the cluster never returned to. So the nodes that
have the cluster's data decide: a rekey writes its keys to every member before they become valid, and a restore writes its
keys to the node that gets the snapshot.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Mapping

from .bundle import Bundle, reconcile


def choose(copies: Mapping[str, Bundle], with_data: Collection[str]) -> Bundle:
    """Return the newest bundle whose keys belong to the cluster's data.

    Args:
        copies: location → bundle; at least one.
        with_data: the nodes whose copy was written for the data on their disk. If none has a copy, the newest one wins.

    Raises:
        BundleError: the copies belong to different clusters, or the nodes have unrelated keys.
    """
    deciding = {place: copy for place, copy in copies.items() if place in with_data}
    if not deciding:
        return reconcile(copies)
    # An abandoned restore can leave one restored node beside the members that have returned.
    votes = Counter(map(_until_last_restore, deciding.values()))
    history = max(votes, key=lambda each: (votes[each], -len(each)))
    valid = reconcile({place: copy for place, copy in deciding.items() if _until_last_restore(copy) == history})
    # Copies of another cluster are passed on, so that they are refused.
    return reconcile(
        {place: copy for place, copy in copies.items() if _agrees(copy, valid) or not copy.is_of_same_cluster(valid)}
    )


def _agrees(copy: Bundle, valid: Bundle) -> bool:
    """Return whether a copy has the nodes' keys, earlier ones, or those of a rekey that the nodes are finishing."""
    finished = valid.pending is not None and valid.pending.closing and valid.pending.keys.key_id in copy.known_ids
    return _until_last_restore(copy) == _until_last_restore(valid) and (finished or copy.bundle_id in valid.known_ids)


def _until_last_restore(bundle: Bundle) -> tuple[str, ...]:
    """Return the ids of a bundle's key sets up to the last one that repeats, because only a restore brings keys back."""
    ids = [*(each.bundle_id for each in bundle.replaces), bundle.bundle_id]
    while ids and ids[-1] not in ids[:-1]:
        ids.pop()
    return tuple(ids)
