"""The file format of backups: a snapshot with the unseal bundles that open it, encrypted with OpenPGP.

It is a tar file, whose first member is the manifest. Every later format must keep that, so that its version can be read.
Readers ignore unknown fields of the manifest, so a new field needs no new version.
"""

from __future__ import annotations

import json
import shutil
import subprocess
import tarfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ...common import commands
from ...common.backup_errors import BackupError
from ...common.file_types import is_file

FORMAT = 1  # `format` in the manifest. A manifest without it has format 1
SNAPSHOT, MANIFEST, BUNDLE = "snapshot.snap", "manifest.json", "unseal-bundle.json"
HOME = "gnupg"  # the GnuPG home with this host's PGP key, relative to the state directory
_UNSEAL_BUNDLE_GLOB = "unseal-bundle*.json"
_GPG_TIMEOUT = 1800.0  # seconds; the same as the unit's timeout
_GPG_COMMAND = ("gpg", "--batch", "--no-tty", "--quiet", "--yes")


def pack(snapshot: Path, bundles: Path, manifest: Mapping[str, Any], target: Path) -> None:
    """Put a snapshot, all unseal bundles and a manifest into one file.

    Args:
        snapshot: its file.
        bundles: directory with the present unseal bundle, and those that a rekey replaced.
        manifest: description of the backup, for JSON.
        target: the file to write.

    Raises:
        BackupError: there is no unseal bundle, which is needed to open the snapshot.
    """
    bundle_files = sorted(bundles.glob(_UNSEAL_BUNDLE_GLOB))
    if bundles / BUNDLE not in bundle_files:
        raise BackupError(f"{bundles} has no {BUNDLE}, which is needed to open a snapshot")
    manifest_file = target.with_suffix(".manifest")
    manifest_file.write_text(json.dumps({"format": FORMAT, **manifest}))
    with tarfile.open(target, "w") as archive:
        archive.add(manifest_file, MANIFEST)
        for bundle in bundle_files:
            archive.add(bundle, bundle.name)
        archive.add(snapshot, SNAPSHOT)


def encrypt(source: Path, target: Path, keys: Sequence[str], home: Path) -> None:
    """Encrypt a file to public PGP keys.

    Args:
        source: the file.
        target: the encrypted file to write. The keys are written beside it.
        keys: public keys, armored.
        home: a GnuPG home; nothing is added to it.

    Raises:
        BackupError: a key cannot be used.
    """
    recipients = []
    for number, key in enumerate(keys):
        file = target.with_name(f"{number}.asc")
        file.write_text(key)
        recipients += ["--recipient-file", str(file)]
    _run(home, "--compress-algo", "none", "--trust-model", "always", *recipients, "--output", target, "--encrypt", source)


def unpack(backup: Path, directory: Path, home: Path | None) -> dict[str, Any]:
    """Decrypt and unpack a backup.

    Args:
        backup: its file.
        directory: the directory to unpack it into.
        home: the GnuPG home with the secret key; None is the operator's own.

    Returns:
        Its manifest.

    Raises:
        BackupError: no available key decrypts the file, it was modified, it has a newer format, or it is not a backup.
    """
    decrypted = directory / "opened"
    decrypted.touch(mode=0o600)
    try:
        _run(home, "--output", decrypted, "--decrypt", backup)
        with tarfile.open(decrypted, "r:") as archive:
            for member in archive:  # validate each member here, because extractall() on Debian 12 has no safety filter
                content = archive.extractfile(member)
                if content is None or Path(member.name).name != member.name:
                    raise ValueError(f"{member.name} is not a file of a backup")
                with (directory / member.name).open("wb") as file:
                    shutil.copyfileobj(content, file)
                if member.name == MANIFEST:  # check the format first, because a newer one can have other members
                    _check_format(backup, json.loads((directory / MANIFEST).read_text()))
        manifest: dict[str, Any] = json.loads((directory / MANIFEST).read_text())
        int(manifest["index"]), int(manifest["taken"])
        if not is_file(directory / SNAPSHOT) or not is_file(directory / BUNDLE):
            raise ValueError("a file is missing")
    except (tarfile.TarError, OSError, ValueError, KeyError, TypeError, AttributeError) as error:
        raise BackupError(f"{backup.name} is not a backup: {error}") from None
    finally:
        decrypted.unlink(missing_ok=True)
    return manifest


def _check_format(backup: Path, manifest: Mapping[str, Any]) -> None:
    version = manifest.get("format", 1)
    if type(version) is not int or version < 1:
        raise ValueError("`format` in its manifest is not a version")
    if version > FORMAT:
        raise BackupError(
            f"{backup.name} has format {version}, and this release reads backups up to format {FORMAT}. Install a newer "
            "release of egi.secrets. To update the hosts, run egi.secrets.deploy.backup with it"
        )


def _run(home: Path | None, *arguments: str | Path) -> None:
    if home:
        result = commands.run([*_GPG_COMMAND, "--homedir", home, *arguments], _GPG_TIMEOUT)
    else:  # gpg may ask the operator for a passphrase, so it keeps the terminal and has no time limit
        result = subprocess.run([*_GPG_COMMAND, *arguments], capture_output=True, text=True, check=False)
    if result.returncode:
        raise BackupError(f"gpg failed: {' '.join(result.stderr.split()) or result.returncode}")
