"""Finds what the service has left on a host that is no longer a member, and deletes the backups there."""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Collection, Iterable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from ..common.file_types import is_dir, is_file, is_symlink
from ..products import Product

_BACKUP_SETTINGS = "etc/secrets-backup/settings.json"
_BACKUP_STATE_DIR = "var/lib/secrets-backup"  # with the PGP key, and decrypted backups of a run that was killed
_ACME_ACCOUNT_DIR = "var/lib/secrets-certificate"
# The backup directory may contain unrelated files, so delete only backups, their metadata, and partial transfers.
_RECEIVED_FILE_RE = re.compile(r"\d{8}T\d{6}Z-.+\.(backup|json)|.+\.audit\.json|\.\w+\.partial")
_COPY_SUFFIXES = ("-before-recovery*", ".old")  # recover_quorum and restore_cluster create these beside the data directory
_PATH = r'^\s*"?{}"?\s*=\s*"(/[^"]*)"'


@dataclass(frozen=True)
class FormerMember:
    """A host that has been removed from the cluster, and whose server is stopped.

    Its directories are read from its own files, because it no longer has the variables of the inventory group `vault`.

    Attributes:
        product: OpenBao or Vault.
        backup_dirs: where the inventory says that backups are.
        root: the root of the filesystem.
    """

    product: Product
    backup_dirs: Iterable[str]
    root: Path = Path("/")

    @property
    def _config_dir(self) -> Path:
        return self._path_on_host(self.product.paths["config_dir"])

    def had_server(self) -> bool:
        """Return whether a server was ever installed here, judging by its configuration file, which is never removed."""
        return is_file(self._config_dir / self.product.config_file)

    def backup_directories(self) -> list[str]:
        """Return the backup directories from the inventory, and from the backup program's settings if they still exist."""
        directories = list(self.backup_dirs)
        with suppress(FileNotFoundError, ValueError, KeyError, TypeError):
            directories.append(json.loads((self.root / _BACKUP_SETTINGS).read_text())["storage"])
        return sorted(set(directories))

    def backup_files(self) -> list[Path]:
        """Return what `delete_backups` deletes, the key first."""
        found = [file for folder in self.backup_directories() for file in self._path_on_host(folder).glob("*")]
        received = [file for file in found if _RECEIVED_FILE_RE.fullmatch(file.name) and is_file(file)]
        return [*sorted((self.root / _BACKUP_STATE_DIR).glob("*")), *received]

    def delete_backups(self) -> None:
        """Delete the received backups, and the key that decrypts them."""
        for path in self.backup_files():
            if is_dir(path) and not is_symlink(path):
                shutil.rmtree(path)
            else:
                path.unlink(missing_ok=True)

    def left(self) -> dict[str, list[str]]:
        """Return the paths that are left, by kind: `server`, `copy`, `backups`, `backup_key` and `audit`."""
        data = [self._path_on_host(path) for path in self._configured_paths("path")]
        copies = [copy for path in data for suffix in _COPY_SUFFIXES for copy in path.parent.glob(path.name + suffix)]
        data = [path for path in data if any(path.glob("**/*.db"))]
        keys = [*self._config_dir.glob("*/server.key"), *self._config_dir.glob("unseal-bundle*.json")]
        logs = {self._path_on_host(path).parent for path in self._configured_paths("file_path")} | {
            self._path_on_host(self.product.paths["log_dir"])
        }
        found: dict[str, Iterable[Path]] = {
            "server": [*data, *keys, *self.root.glob(_ACME_ACCOUNT_DIR)],
            "copy": copies,
            "backups": {file.parent for file in self.backup_files() if file.suffix in (".backup", ".partial")},
            "backup_key": (self.root / _BACKUP_STATE_DIR).glob("gnupg"),
            "audit": [folder for folder in logs if any(folder.glob("*"))],
        }
        return {kind: sorted(f"/{path.relative_to(self.root)}" for path in paths) for kind, paths in found.items()}

    def _configured_paths(self, setting: str) -> list[str]:
        file = self._config_dir / self.product.config_file
        return re.findall(_PATH.format(setting), file.read_text(errors="replace"), re.MULTILINE) if is_file(file) else []

    def _path_on_host(self, path: str) -> Path:
        return self.root / path.lstrip("/")


def describe(name: str, host: FormerMember, *, wiped: bool, unlisted: Collection[str] = ()) -> list[str]:
    """Return the lines that tell the operator what is left on a host.

    Args:
        name: its name in the inventory.
        host: the host.
        wiped: the operator has asked to wipe it.
        unlisted: backup directories that were only in the host's deleted settings. A later run cannot find them.
    """
    found = host.left()
    found["unlisted"] = [folder for folder in found["backups"] if Path(folder) in map(Path, unlisted)]
    found["backups"] = [folder for folder in found["backups"] if folder not in found["unlisted"]]
    left = {kind: ", ".join(paths) for kind, paths in found.items() if paths}
    if not host.had_server() and not left:
        return [
            f"The machine that SSH reaches as {name} never had a server. If the old one still exists, it was not changed."
        ]
    lines = []
    if "server" in left:
        advice = "Delete them there: the inventory has other paths" if wiped else "-e wipe=true deletes them"
        lines.append(f"the server's data and keys: {left['server']}. {advice}")
    if "copy" in left:
        lines.append(f"a copy of the server's data, from a recovery: {left['copy']}. Delete it there")
    if "unlisted" in left:
        lines.append(f"backups of the cluster in {left['unlisted']}. Delete them there: the inventory has another path")
    if backups := [f"{what} {left[kind]}" for kind, what in _BACKUPS.items() if kind in left]:
        lines.append(f"{', and '.join(backups)}. -e wipe_backups=true deletes them")
    files = f"{left['audit']}, and " if "audit" in left else ""
    lines.append(f"the audit log, with the names of users and secrets: {files}the system's log. No option deletes it")
    return [f"The server on {name} is stopped and disabled. This is left there:", *(f"- {line}." for line in lines)]


_BACKUPS = {"backups": "backups of the cluster in", "backup_key": "the key that opens this host's backups in"}
