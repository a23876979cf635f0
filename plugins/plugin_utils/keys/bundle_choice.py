"""Chooses among the copies of the unseal bundle, and says whether a server has proven that choice.

The newest copy is not always the right one. After a restore, another operator's controller has the keys of a rekey that the
restore has undone. So the nodes that have the cluster's data decide: a rekey writes its keys to every member before they
become valid, and a restore writes its keys to the node that gets the snapshot. But operators can exchange a node's data or
its /etc, and then its copy is wrong too. So a choice is only a guess until a server has accepted the keys.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ..api.nodes import NodeState
from .bundle import Bundle, reconcile


@dataclass
class Evidence:
    """What the nodes show about the copies of the bundle.

    Attributes:
        copies: location → bundle, from the controller and the nodes.
        roles: node → the role that its API reports.
        trusted: the copies of nodes that have data, unless a restore has separated the copy from that data.
        left_behind: the copies that a restore has written on nodes that have other data now.
        restored: ids of the keys that a restore has written for data that is still on its node.
    """

    copies: Mapping[str, Bundle]
    roles: Mapping[str, str]
    trusted: dict[str, Bundle] = field(default_factory=dict)
    left_behind: dict[str, Bundle] = field(default_factory=dict)
    restored: set[str] = field(default_factory=set)

    @classmethod
    def of(
        cls, copies: Mapping[str, Bundle], states: Iterable[NodeState], hosts: Mapping[str, Mapping[str, Any]]
    ) -> Evidence:
        """Classify the copies. `hosts` has the result of the module node_state for each node that this run has read."""
        found = cls(copies, {state.name: state.role for state in states})
        for name, role in found.roles.items():
            host, copy = hosts.get(name, {}), copies.get(name)
            # The disk is better evidence than the API, where a node counts as initialised as soon as it begins to join.
            if not (name in found.unsealed or host.get("has_raft_data", role != "uninitialised")):
                continue
            keys, marker = host.get("restored_keys") or {}, host.get("restore")
            if keys.get("of_data"):
                found.restored.add(keys["of_data"])
            if copy is None:
                continue
            awaits_keys = marker and not (marker["has_keys"] or marker.get("abandoned"))
            if copy.bundle_id == keys.get("left_behind"):
                found.left_behind[name] = copy
            elif copy.bundle_id == keys.get("of_data") or not awaits_keys:
                found.trusted[name] = copy
        return found

    @property
    def unsealed(self) -> list[str]:
        """The nodes that are unsealed."""
        return [name for name, role in self.roles.items() if role in ("active", "standby")]

    @property
    def witnesses(self) -> dict[str, Bundle]:
        """The trusted copies of unsealed nodes."""
        return {name: copy for name, copy in self.trusted.items() if name in self.unsealed}


def ranked(evidence: Evidence) -> list[Bundle]:
    """Return the bundles that may unseal the cluster's data, the most likely one first. There must be a copy.

    Raises:
        BundleError: the copies belong to different clusters, or the nodes have unrelated keys.
    """
    # A controller keeps the bundle of an earlier cluster until a server has accepted the restored keys.
    restored = [copy for copy in evidence.trusted.values() if copy.bundle_id in evidence.restored]
    copies = {
        place: copy
        for place, copy in evidence.copies.items()
        if place in evidence.roles or all(map(copy.is_of_same_cluster, restored))
    }
    deciding, left = list(evidence.trusted), evidence.left_behind.values()
    if left and not deciding:
        deciding = [place for place, copy in copies.items() if not any(succeeds(each, copy) for each in left)]
    voted = _vote(copies, deciding)
    others = {place: copy for place, copy in copies.items() if not succeeds(voted, copy)}
    if evidence.witnesses or voted.bundle_id in evidence.restored:
        return [voted, *others.values()]
    # No known restore has undone the rekey that the controller has seen, so the nodes' /etc is older than their data.
    later = [copy for place, copy in others.items() if place not in evidence.roles and succeeds(copy, voted)]
    return [*later, voted, *others.values()]


def is_proven(bundle: Bundle, evidence: Evidence, accepted_by: Collection[str] = ()) -> bool:
    """Return whether a server with the cluster's current data has accepted the keys of a bundle.

    Args:
        bundle: the chosen bundle.
        evidence: what the nodes show.
        accepted_by: the nodes that this run has unsealed with its shares.
    """
    # Without an active node, an unsealed one may have old data, and therefore old keys.
    if "active" not in evidence.roles.values():
        return False
    earlier = [copy for name, copy in evidence.witnesses.items() if name not in accepted_by]
    if accepted_by and set(evidence.unsealed) <= {*accepted_by, *evidence.copies}:
        return all(succeeds(bundle, copy) for copy in earlier)
    # Another run has unsealed these nodes. That proves their copy, unless their /etc may be older than their data.
    if not all(map(bundle.is_of_same_cluster, evidence.copies.values())):
        return False
    outdated = any(copy.bundle_id != bundle.bundle_id and succeeds(copy, bundle) for copy in evidence.copies.values())
    held = any(copy.bundle_id == bundle.bundle_id for copy in evidence.witnesses.values())
    return held and (bundle.bundle_id in evidence.restored or not outdated)


def replaces_keys(bundle: Bundle, copies: Collection[Bundle]) -> bool:
    """Return whether one of these copies has other keys than a bundle, unless the bundle only finishes their rekey."""
    return any(copy.bundle_id != bundle.bundle_id for copy in copies) and not any(_finishes(bundle, copy) for copy in copies)


def succeeds(new: Bundle, old: Bundle) -> bool:
    """Return whether `new` has the keys of `old`, or follows from them by rekeys alone."""
    same_history = _until_last_restore(new) == _until_last_restore(old)
    return new.bundle_id == old.bundle_id or (same_history and old.bundle_id in new.known_ids)


def _vote(copies: Mapping[str, Bundle], with_data: Collection[str]) -> Bundle:
    """Return the newest bundle whose keys belong to the cluster's data.

    Args:
        copies: location → bundle; at least one.
        with_data: the locations whose copy counts as written for the current data. Without any, the newest copy wins.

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
    agreeing = {place: copy for place, copy in copies.items() if _agrees(copy, valid) or not copy.is_of_same_cluster(valid)}
    return reconcile(agreeing, deciding)


def _agrees(copy: Bundle, valid: Bundle) -> bool:
    """Return whether a copy has the nodes' keys, earlier ones, or those of a rekey that the nodes are finishing."""
    same_history = _until_last_restore(copy) == _until_last_restore(valid)
    return same_history and (_finishes(copy, valid) or copy.bundle_id in valid.known_ids)


def _finishes(new: Bundle, old: Bundle) -> bool:
    """Return whether `old` is from the last step of a rekey, and `new` is from after that rekey."""
    return old.pending is not None and old.pending.closing and old.pending.keys.key_id in new.known_ids


def _until_last_restore(bundle: Bundle) -> tuple[str, ...]:
    """Return the ids of a bundle's key sets up to the last one that repeats, because only a restore brings keys back."""
    ids = [*(each.bundle_id for each in bundle.replaces), bundle.bundle_id]
    while ids and ids[-1] not in ids[:-1]:
        ids.pop()
    return tuple(ids)
