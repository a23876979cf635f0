"""Backs up a node's certificate and key, so that they can be restored if a new pair does not work.

An interruption at any point leaves a complete copy of the served pair in one of the two directories. A new pair is written
with the certificate first, a restored pair with the key first. So an interruption between the two files always leaves the
new certificate with the old key, which do not match and are never saved as the served pair.
"""

from __future__ import annotations

import ssl
from dataclasses import dataclass
from pathlib import Path

from ..common.file_types import exists, is_file
from ..errors import SecretsError
from . import certificates
from .host_files import ABSENT, DIRECTORY, FILE, Entry


class NoBackupError(SecretsError):
    """There is no complete backup to restore."""


@dataclass(frozen=True)
class Pair:
    """The paths of a certificate and its key, in one directory."""

    directory: Path
    certificate: Path
    key: Path

    @property
    def sha256(self) -> str | None:
        """SHA-256 of the server's own certificate, or None if it cannot be read or does not match the key."""
        try:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.set_ciphers("ALL:@SECLEVEL=0")  # only tests whether they match, not whether they are strong
            context.load_cert_chain(self.certificate, self.key, password="")
            return certificates.fingerprints(self.certificate.read_text())[0]
        except (OSError, ValueError, IndexError):
            return None


def pair(certificate: Path, directory: Path | None = None) -> Pair:
    """Return the paths of a certificate and its key, or of files with the same names in another directory."""
    parent = directory or certificate.parent
    return Pair(parent, parent / certificate.name, parent / certificate.with_suffix(".key").name)


def save(disk: Pair, backup: Pair, served: str, *, owner: str = "root", group: str = "root") -> list[Entry]:
    """Return the files to write for a backup of the served pair.

    An existing backup stays if it is the served pair, or if an interrupted run had started to restore it.

    Args:
        disk: pair that the server reads at its next reload.
        backup: pair for the backup.
        served: SHA-256 of the certificate that the listeners serve. Empty if it is not known.
        owner: owner of the backup.
        group: group of the backup.
    """
    if served and disk.sha256 == served:
        return [
            Entry(str(backup.directory), DIRECTORY, owner=owner, group=group, mode=0o700),
            *_copy_entries(disk, backup, owner=owner, certificate=(group, 0o600), key=(group, 0o600)),
        ]
    if not served or (backup.sha256 and (backup.sha256 == served or _same_content(disk.key, backup.key))):
        return []
    return [Entry(str(path), ABSENT, secret=True) for path in (backup.certificate, backup.key) if exists(path)]


def restore(disk: Pair, backup: Pair, *, owner: str = "root", group: str, key_group: str) -> list[Entry]:
    """Return the files to write for restoring the backup.

    Args:
        disk: pair that the server reads.
        backup: the backup.
        owner: owner of both files.
        group: group of the certificate.
        key_group: group of the key.

    Raises:
        NoBackupError: there is no backup, or its certificate does not match its key.
    """
    if backup.sha256 is None:
        raise NoBackupError(f"{backup.directory} has no certificate with a matching key. Nothing was restored.")
    return _copy_entries(backup, disk, owner=owner, certificate=(group, 0o644), key=(key_group, 0o640))


def _copy_entries(
    source: Pair, target: Pair, *, owner: str, certificate: tuple[str, int], key: tuple[str, int]
) -> list[Entry]:
    """Return the entries that copy a pair, key first. A certificate file that contains a key gets the key's permissions."""
    has_key = b"PRIVATE KEY" in source.certificate.read_bytes()
    return [
        Entry(str(copy), FILE, original.read_bytes(), secret=secret, owner=owner, group=group, mode=mode)
        for original, copy, secret, (group, mode) in (
            (source.key, target.key, True, key),
            (source.certificate, target.certificate, has_key, key if has_key else certificate),
        )
    ]


def _same_content(one: Path, other: Path) -> bool:
    return is_file(one) and is_file(other) and one.read_bytes() == other.read_bytes()
