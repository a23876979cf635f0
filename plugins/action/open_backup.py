"""Decrypt a backup on the controller."""

import datetime as dt
from pathlib import Path
from typing import Any, override

from ansible_collections.egi.secrets.plugins.module_utils.common.backup_errors import BackupError
from ansible_collections.egi.secrets.plugins.module_utils.programs.backup import package
from ansible_collections.egi.secrets.plugins.module_utils.snapshots import snapshots
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import PathStr, option
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import GnupgOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import bundle as bundles
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import pgp
from ansible_collections.egi.secrets.plugins.plugin_utils.recovery import plain_snapshot, restore_plan


class Options(GnupgOptions):
    backup: PathStr  # The encrypted backup on the controller, or a plain snapshot, for which `bundle_file` has the keys.
    directory: PathStr  # Directory for the opened backup. Created with mode 0700.
    # The controller's unseal bundle. It must have the keys of the backup, since a stolen host could have sent a backup
    # with other keys.
    bundle_file: PathStr = option(variable="vault_cluster_bundle_file")
    bundle_id: str = ""  # ID of an unseal bundle whose keys an operator has compared.


class ActionModule(Operation[Options]):
    """Decrypt a backup on the controller.

    Decrypts a backup with an operator's PGP key, and verifies it. Writes the snapshot without tokens and audit devices,
    since revoked tokens would be valid again, and every unseal bundle of the backup. Writes the decrypted backup to
    `directory` in check mode too.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        directory = Path(options.directory)
        bundle_file = Path(options.bundle_file).expanduser()
        current = bundles.read(bundle_file)
        try:
            directory.mkdir(mode=0o700, parents=True, exist_ok=True)
            backup, file = Path(options.backup), directory / package.BUNDLE
            if plain_snapshot.is_snapshot(backup):
                manifest = plain_snapshot.unpack(backup, directory, bundle_file, options.bundle_id)
            else:
                manifest = _unpack(backup, directory, options.gnupg_homes)
            bundle = bundles.restored(
                bundles.parse(file.read_text(), "in the backup", bundles.USE_ANOTHER_BACKUP),
                current.bundle if current else None,
                options.bundle_id,
            )
            file.write_text(bundle.render())
            if current and current.bundle.is_of_same_cluster(bundle):
                for archive, text in bundles.archives(file, current.bundle, bundle).items():
                    archive.write_text(text)
            checksum = restore_plan.checksum_of(backup)
            whole, snapshot = directory / package.SNAPSHOT, directory / "restore.snap"
            index = snapshots.check(whole)
            dropped = (*snapshots.AUDIT, *snapshots.TOKENS)
            snapshots.copy_filtered(whole, snapshot, lambda path: not path.startswith(dropped))
            whole.unlink()
            approles = snapshots.approles(snapshot)
        except (BackupError, OSError) as error:
            return {"failed": True, "msg": f"{options.backup} cannot be restored: {error}"}
        return {
            "changed": True,
            "snapshot": str(snapshot),
            "bundles": {path.name: str(path) for path in sorted(directory.glob("unseal-bundle*.json"))},
            "taken": f"{dt.datetime.fromtimestamp(manifest['taken'], dt.UTC):%Y-%m-%d %H:%M:%S}",
            "timestamp": manifest["taken"],
            "sha256": checksum,
            "bundle_id": bundle.bundle_id,
            "index": index,
            "approles": approles,
            "sender": str(manifest.get("sender") or ""),
            "version": str(manifest.get("version") or ""),
        }


def _unpack(backup: Path, directory: Path, homes: list[str]) -> dict[str, Any]:
    """Unpack a backup with the first GnuPG home that can decrypt it, and return its manifest."""
    problems = []
    for home in homes:
        try:
            return package.unpack(backup, directory, Path(home) if home else None)
        except BackupError as error:
            problems.append(str(error))
    reasons = " ".join(problems)
    raise BackupError(f"{reasons}. {advice}" if (advice := pgp.loopback_advice(reasons)) else reasons)
