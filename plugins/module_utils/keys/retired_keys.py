"""Finds PGP keys in the inventory that a rekey has retired. Such a key may have been stolen."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from .bundle import Bundle
from .pgp import fingerprints_in
from .preflight import Operator


def warnings(current: Bundle, operators: Iterable[Operator], archived: Mapping[str, Iterable[str]]) -> list[str]:
    """Return a warning for each operator whose declared key had shares before a rekey, and has none now.

    Args:
        current: the valid unseal bundle.
        operators: the share-holders that the inventory declares.
        archived: bundle id → fingerprints, from the retired bundles of the controller and the nodes.
    """
    # After a restore, the archives also have keys that are newer than the current ones. These are not in `replaces`.
    earlier = {key for each in current.replaces for key in archived.get(each.bundle_id, ())}
    retired = earlier - set(current.keys.operator_keys.values())
    if not retired:
        return []
    return [
        f"The pgp_key_file of {operator.name} has the retired key {key}: an earlier rekey took its shares away. Your "
        "inventory is probably outdated, so update it (`git pull`). Do not rekey to this key unless you know that it was "
        "not stolen, and that its owner should hold shares again."
        for operator in operators
        for key in sorted(retired.intersection(fingerprints_in(operator.pgp_key_file)))
    ]
