"""Checks which members may still need the old keys after a rekey. Once none does, the unseal bundle drops these keys."""

import time
from collections.abc import Callable
from dataclasses import replace

from ...module_utils.errors import SecretsError
from ...module_utils.health.checks.keys import bundle_in, open_rekey
from ..api.api import Api, in_parallel
from .bundle import Bundle

TIMEOUT = 5.0  # seconds. Standbys catch up quickly, and later runs check the remaining nodes again
SEALED = -1  # placeholder for the Raft index of a sealed node
_POLL = 0.2  # seconds


def without_updated(bundle: Bundle, applied: dict[str, int], members: list[str]) -> Bundle:
    """Record which nodes have the new keys, and drop the old keys from the bundle when all have them. Pure function.

    Args:
        bundle: the cluster's unseal bundle.
        applied: name of each unsealed node → last Raft index that it has applied.
        members: names of all members. Other nodes no longer need keys.
    """
    previous = bundle.previous
    if previous is None:
        return bundle
    left = tuple(
        name for name in previous.unproven if name in members and not previous.index <= applied.get(name, previous.index - 1)
    )
    if left == previous.unproven:
        return bundle
    return replace(bundle, serial=bundle.serial + 1, previous=replace(previous, unproven=left) if left else None)


def check(
    bundle: Bundle,
    apis: list[Api],
    *,
    clock: Callable[[], float] = time.monotonic,
    sleep: Callable[[float], None] = time.sleep,
) -> tuple[Bundle, list[str], list[str]]:
    """Read from the nodes whether they have the new keys. Unsealed nodes get `TIMEOUT` to catch up.

    Args:
        bundle: the cluster's unseal bundle.
        apis: all members of the inventory. No login is needed.
        clock: returns a monotonic time in seconds.
        sleep: waits for a time in seconds.

    Returns:
        The updated bundle, messages, and warnings.
    """
    if bundle.previous is None:
        return bundle, [], []
    members = [api.node.name for api in apis]
    deadline = clock() + TIMEOUT
    while True:
        applied = {}
        for api, index in zip(apis, in_parallel(apis, _applied_index), strict=True):
            if not isinstance(index, SecretsError):
                applied[api.node.name] = index
        updated = without_updated(bundle, applied, members)
        left = updated.previous.unproven if updated.previous else ()
        if all(applied.get(name, SEALED) == SEALED for name in left) or clock() > deadline:
            break
        sleep(_POLL)
    if updated.previous is None:
        return updated, ["All members have the new keys. The old keys are needed only for older snapshots."], []
    return updated, [], remaining_steps(updated)


def remaining_steps(bundle: Bundle) -> list[str]:
    """Return what operators still have to do for a rekey, as messages. Pure function."""
    return open_rekey(bundle_in(bundle.render()))


def _applied_index(api: Api) -> int:
    return SEALED if api.seal_status().sealed else api.raft_index()
