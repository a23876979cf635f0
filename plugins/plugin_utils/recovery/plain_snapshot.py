"""Makes a plain snapshot look like an unpacked backup. A snapshot has no unseal bundle, so the controller's is used."""

import shutil
import tarfile
from pathlib import Path
from typing import Any

from ...module_utils.common.backup_errors import BackupError
from ...module_utils.programs.backup import package
from ...module_utils.snapshots import snapshots
from ..keys import bundle as bundles

_GZIP_MAGIC = b"\x1f\x8b"  # RFC 1952. Snapshots are gzip files, whereas backups are OpenPGP messages


def is_snapshot(path: Path) -> bool:
    """Return whether a file is a snapshot, not a backup."""
    with path.open("rb") as file:
        return file.read(len(_GZIP_MAGIC)) == _GZIP_MAGIC


def unpack(snapshot: Path, directory: Path, bundle_file: Path, bundle_id: str) -> dict[str, Any]:
    """Write a snapshot and its unseal bundle to a directory, and return what a backup's manifest would say.

    Args:
        snapshot: its file.
        directory: an existing directory.
        bundle_file: the controller's unseal bundle.
        bundle_id: the keys of the snapshot. Needed if the cluster has had several.

    Raises:
        BackupError: the snapshot is damaged, or its keys are not known.
    """
    snapshots.check(snapshot)
    keys = _keys(bundle_file, bundle_id)
    if (numbers := snapshots.key_numbers(snapshot)) != keys.keys.numbers:
        raise BackupError(
            f"it needs {numbers[0]} of {numbers[1]} shares, and the keys {keys.bundle_id[:12]} have {keys.threshold} of "
            f"{len(keys.shares)}. For a snapshot of another service, see docs/migration.md. Nothing was changed."
        )
    (directory / package.BUNDLE).write_text(keys.render())
    shutil.copyfile(snapshot, directory / package.SNAPSHOT)
    with tarfile.open(snapshot, "r:gz") as archive:
        taken = next(iter(archive)).mtime or snapshot.stat().st_mtime
    return {"taken": taken, "sender": "the active node", "version": snapshots.version(snapshot)}


def _keys(bundle_file: Path, bundle_id: str) -> bundles.Bundle:
    """Return the current or archived unseal bundle whose id starts with `bundle_id`.

    The operator must choose if there are several, because a sealed snapshot does not show which keys it needs.
    """
    current = bundles.read(bundle_file)
    if current is None:
        raise BackupError(f"a snapshot has no key shares. Copy the unseal bundle to {bundle_file}. Nothing was changed.")
    ids = [*(each.bundle_id for each in current.bundle.replaces), current.bundle.bundle_id]
    # Up to 1.5.0, restore_cluster has kept the replaced bundle as <name>.<time>~. After a restore, an id occurs twice.
    files = [
        *bundle_file.parent.glob(f"{bundle_file.name}.*~"),
        *(bundles.retired_file(bundle_file, each) for each in ids[:-1]),
    ]
    found = {each.bundle.bundle_id: each.bundle for each in (*map(bundles.read, files), current) if each}
    available = [found[each] for each in dict.fromkeys(ids) if each in found]
    chosen = [each for each in available if each.bundle_id.startswith(bundle_id)]
    if len(chosen) != 1:
        raise BackupError(
            "the keys that were valid when it was taken are not known. This controller has these, oldest first: "
            f"{', '.join(each.bundle_id[:12] for each in available)}. Add -e bundle_id=<id>. Nothing was changed."
        )
    return chosen[0]
