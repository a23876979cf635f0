"""The key sets that a controller or a node has beside the one in use. Operators need them if a server rejects that one."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from ...module_utils.common.file_types import exists
from ...module_utils.errors import BundleError
from . import bundle as bundles
from .bundle import Bundle
from .bundle_choice import succeeds


@dataclass(frozen=True)
class OtherSets:
    """The bundles of this cluster with other keys than those in use.

    Attributes:
        files: file on the controller → bundle.
        nodes: node → its copy.
    """

    files: Mapping[str, Bundle] = field(default_factory=dict)
    nodes: Mapping[str, Bundle] = field(default_factory=dict)

    @classmethod
    def find(cls, used: Bundle, path: Path, node_bundles: Mapping[str, str]) -> OtherSets:
        """Search the controller's bundle file `path`, its archives, and the text of each node's copy."""
        nodes = {}
        for node, text in node_bundles.items():
            with suppress(BundleError):
                copy = bundles.parse(text, f"on {node}")
                if copy.is_of_same_cluster(used) and copy.bundle_id != used.bundle_id:
                    nodes[node] = copy
        return cls(on_controller(path, used), nodes)

    def __bool__(self) -> bool:
        """Return whether there is any other key set."""
        return bool(self.files or self.nodes)

    def are_likely(self, used: Bundle, node: str) -> bool:
        """Return whether the node's own copy has other keys, or the controller has keys that may be newer."""
        restored = used.bundle_id in [each.bundle_id for each in used.replaces]
        return node in self.nodes or any(restored or each.bundle_id not in used.known_ids for each in self.files.values())

    def commands(self, rejecting: Sequence[str]) -> str:
        """Return sentences with the command for each key set. The keys that most of these nodes have come first."""
        held = Counter(self.nodes[node].bundle_id for node in rejecting if node in self.nodes)
        places = {key_id: "" for key_id, _ in held.most_common()}
        for node, copy in self.nodes.items():
            places[copy.bundle_id] = f"{places[copy.bundle_id]}, {node}" if places.get(copy.bundle_id) else f"on {node}"
        for file, bundle in self.files.items():
            places.setdefault(bundle.bundle_id, f"in {file}")
        return " ".join(
            f"{'If that fails, run' if number else 'Run'} egi.secrets.operate.unseal -e bundle_id={key_id[:12]} to use the "
            f"keys {place}.{'' if number else ' The next operators must run the same command.'}"
            for number, (key_id, place) in enumerate(places.items())
        )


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
            if copy.keys != used.keys and not exists(bundles.retired_file(path, copy.bundle_id)):
                bundles.archive(path, copy)


def unproven_warning(used: Bundle, copies: Mapping[str, Bundle]) -> str:
    """Return the warning that copies with other keys are not replaced yet."""
    others = ", ".join(f"{copy.bundle_id[:12]} on {place}" for place, copy in copies.items() if copy.keys != used.keys)
    return (
        f"The unseal keys {used.bundle_id[:12]} are selected, but not proven until a server accepts them. There are other "
        f"keys: {others}. See docs/runbooks/unseal.md#if-there-are-several-key-sets."
    )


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
