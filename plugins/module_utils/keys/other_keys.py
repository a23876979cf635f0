"""The key sets that a controller knows beside the one in use. Operators need them if a server rejects that one."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from contextlib import suppress
from pathlib import Path

from ..client.nodes import NodeState
from ..errors import BundleError
from . import bundle as bundles
from .bundle import Bundle
from .bundle_choice import succeeds


def on_controller(path: Path, used: Bundle) -> dict[str, Bundle]:
    """Return file → bundle for each other key set of this cluster in the bundle file `path` and in its archives."""
    # Up to release 1.5.0, restore_cluster has kept the bundle that it replaced as <name>.<time>~.
    archives = [*path.parent.glob(f"{path.name}.*~"), *path.parent.glob(bundles.retired_file(path, "*").name)]
    found, seen = {}, {used.bundle_id}
    for file in [path, *sorted(archives)]:
        with suppress(BundleError):  # a damaged archive must not prevent an unseal
            bundle = bundles.require(str(file))
            if bundle.is_of_same_cluster(used) and bundle.bundle_id not in seen:
                found[str(file)] = bundle
                seen.add(bundle.bundle_id)
    return found


def keep(path: Path, used: Bundle, copies: Iterable[Bundle]) -> None:
    """Archive the other keys of the nodes' copies beside the bundle file, so that an operator can still select them."""
    for copy in copies:
        with suppress(OSError):  # the nodes archive their keys too, and an unseal must continue
            if copy.keys != used.keys and not bundles.retired_file(path, copy.bundle_id).exists():
                bundles.archive(path, copy)


def unproven_warning(used: Bundle, copies: Mapping[str, Bundle]) -> str:
    """Return the warning that copies with other keys are not replaced yet."""
    others = ", ".join(f"{copy.bundle_id[:12]} on {place}" for place, copy in copies.items() if copy.keys != used.keys)
    return (
        f"The unseal keys {used.bundle_id[:12]} are selected, but not proven until a server accepts them. There are other "
        f"keys: {others}. See docs/runbooks/unseal.md#if-there-are-several-key-sets."
    )


def advice(others: Mapping[str, Bundle]) -> str:
    """Return sentences that name these key sets and the command that uses each one; empty if there are none."""
    return " ".join(
        f"To use the keys in {file}, each operator runs egi.secrets.operate.unseal -e bundle_id={bundle.bundle_id[:12]}."
        for file, bundle in others.items()
    )


def are_likely(others: Mapping[str, Bundle], used: Bundle, states: Iterable[NodeState]) -> bool:
    """Return whether no node is unsealed, and one of these key sets may be newer than the one in use."""
    restored = used.bundle_id in [each.bundle_id for each in used.replaces]
    newer = any(restored or each.bundle_id not in used.known_ids for each in others.values())
    return newer and not any(state.role in ("active", "standby") for state in states)


def select(bundle_id: str, default: Bundle, copies: Mapping[str, Bundle], path: Path) -> Bundle:
    """Return a bundle with the keys that an operator has selected.

    Args:
        bundle_id: the id of these keys, or its beginning.
        default: the bundle that the run would use otherwise.
        copies: location → bundle, from the controller and the nodes.
        path: the controller's bundle file.

    Raises:
        BundleError: the id matches no key set, or several.
    """
    current = [copy for copy in copies.values() if copy.is_of_same_cluster(default)]
    known = {each.bundle_id: each for each in (*on_controller(path, default).values(), *current, default)}
    matching = [bundle for key_id, bundle in known.items() if key_id.startswith(bundle_id)]
    if len(matching) != 1:
        raise BundleError(
            f"bundle_id={bundle_id} must match exactly one of these key sets: {', '.join(each[:12] for each in known)}. If "
            "another operator has those keys, that operator must run this first. No share was sent."
        )
    (found,) = matching
    if found is default or (found in current and not succeeds(default, found)):
        return found
    # Record in the history that these keys have returned. Otherwise the next run would take them for outdated ones.
    return bundles.restored(found, default, found.bundle_id)
