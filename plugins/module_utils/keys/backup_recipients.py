"""Decides which of the PGP keys that a node encrypts its backups to still belong to an operator."""

from __future__ import annotations

import datetime
from collections.abc import Mapping
from pathlib import Path

from . import pgp


def former(installed: Mapping[str, str], key_files: Mapping[str, str], now: datetime.datetime) -> list[str]:
    """Return the names of the installed keys that the inventory lacks.

    A key stays if the inventory has all its encryption subkeys, for example with a later expiry date. It also stays if the
    key file of its operator cannot be read.

    Args:
        installed: operator → the armoured key on the node.
        key_files: operator → their `pgp_key_file` in the inventory.
        now: current time, with a time zone.

    Raises:
        PgpError: gpg cannot be run.
    """
    exports = {name: _read(file) for name, file in key_files.items()}
    changed = {name: key.encode() for name, key in installed.items() if key.encode().strip() != exports.get(name)}
    if not changed:
        return []  # most runs need no gpg
    declared = {name: pgp.encryption_fingerprints(export, now) for name, export in exports.items()}
    unreadable = {name for name, fingerprints in declared.items() if fingerprints is None}
    valid = {fingerprint for fingerprints in declared.values() for fingerprint in fingerprints or ()}

    def is_declared(key: bytes) -> bool:
        fingerprints = pgp.encryption_fingerprints(key, now) or set()
        return bool(fingerprints) and fingerprints <= valid

    return [name for name, key in changed.items() if name not in unreadable and not is_declared(key)]


def _read(file: str) -> bytes:
    try:
        return Path(file).expanduser().read_bytes().strip()
    except OSError:
        return b""
