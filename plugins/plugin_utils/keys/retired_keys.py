"""Finds PGP keys in the inventory that a rekey has retired. Such a key may have been stolen."""

from collections.abc import Collection, Iterable, Mapping, Sequence

from ...module_utils.errors import CeremonyError
from .bundle import Bundle
from .pgp import fingerprints_in
from .preflight import Operator


def declared(current: Bundle, operators: Iterable[Operator], archived: Mapping[str, Collection[str]]) -> dict[str, str]:
    """Return fingerprint → message, for each retired key that the inventory declares.

    Args:
        current: the valid unseal bundle.
        operators: the share-holders that the inventory declares.
        archived: bundle id → fingerprints, from the retired bundles of the controller and the nodes.
    """
    history = [*(each.bundle_id for each in current.replaces), current.bundle_id]
    keys = retired(history, {**archived, current.bundle_id: current.keys.operator_keys.values()})
    if not keys:
        return {}
    return {
        key: f"The pgp_key_file of {operator.name} has the retired key {key}: an earlier rekey took its shares away. Your "
        "inventory is probably outdated, so update it (`git pull`)."
        for operator in operators
        for key in sorted(keys.intersection(fingerprints_in(operator.pgp_key_file)))
    }


def retired(history: Sequence[str], keys: Mapping[str, Collection[str]]) -> set[str]:
    """Return the PGP keys whose shares a rekey has taken away, and that have none now.

    Args:
        history: the ids of the cluster's key sets, with the current one last. A restore makes an id occur again.
        keys: id → the fingerprints of its share-holders, as far as they are known.
    """
    found: set[str] = set()
    holders: set[str] = set()
    for number, key_set in enumerate(history):
        if key_set in history[:number]:  # a restore retires no key, because operators must repeat the later rekeys
            holders = set(keys.get(key_set, ()))
        elif key_set in keys:
            found, holders = (found | holders) - set(keys[key_set]), set(keys[key_set])
    return found - holders


def refuse_rekey(found: Mapping[str, str], allowed: Collection[str]) -> None:
    """Raise CeremonyError if a rekey would give shares to a retired key. `found` is the result of `declared`."""
    if refused := [message for key, message in found.items() if key not in allowed]:
        raise CeremonyError(
            f"{' '.join(refused)} No share was sent. If an operator returns, and you know that the key was not stolen, each "
            f"operator adds -e allow_retired_key={','.join(found)}."
        )
