"""Reads which backup recipients and DynDNS host secrets a node has, in a form that nodes can share and compare."""

from __future__ import annotations

import hashlib
import hmac
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import NotRequired, TypedDict

from ..common import files, shapes

BACKUP_SETTINGS = Path("/etc/secrets-backup/settings.json")
CHECKER_SETTINGS = Path("/etc/endpoint-failover/settings.json")
SHARED = Path("/var/lib/secrets-users-path/revisions.json")  # this node's copy of the revisions of all nodes


class Revision(TypedDict):
    """Identifies one version of the backup recipients or of a host secret."""

    digest: str
    key_id: str  # identifies the HMAC key; digests are comparable only if it is the same
    written: float  # seconds since the epoch


class Revisions(TypedDict):
    """The revisions of a node's backup recipients and host secrets, which it shares with the other nodes."""

    recipients: Revision | None
    host_secrets: dict[str, Revision]  # by generic name


class Recipients(TypedDict):
    """Who can decrypt new backups."""

    operators: dict[str, str]  # `key_digest` of a PGP key → its operator
    hosts: list[str]


class Deployed(TypedDict):
    """The backup recipients and host secret revisions on a node: the section `deployed` of its report."""

    recipients: Recipients | None
    own: Revisions
    shared: dict[str, Revisions]  # by Raft node id


class _Named(TypedDict):
    name: str


class _BackupSettings(TypedDict):
    operators: list[str]
    operator_names: NotRequired[list[str]]
    receivers: list[_Named]


class _CheckerSettings(TypedDict):
    names: list[_Named]


def read() -> Deployed:
    """Read this node's backup recipients and host secret revisions. Needs root.

    Missing or damaged files are skipped, because the programs that use them report that.
    """
    deployed = Deployed(recipients=None, own=Revisions(recipients=None, host_secrets={}), shared={})
    with suppress(OSError, ValueError):
        deployed["recipients"], deployed["own"]["recipients"] = _recipients()
    with suppress(OSError, ValueError):
        deployed["own"]["host_secrets"] = _host_secret_revisions()
    with suppress(OSError):
        deployed["shared"] = _valid_entries(files.read_or_empty(SHARED))
    return deployed


def _valid_entries(record: Mapping[str, object]) -> dict[str, Revisions]:
    """Return the revisions of each node in a shared record, without damaged entries."""
    valid = {}
    for node, entry in record.items():
        with suppress(shapes.ShapeError):
            valid[node] = shapes.parse(Revisions, entry)
    return valid


def key_digest(armored: str) -> str:
    """Identify a public PGP key. Unlike the fingerprint, this also changes with a new subkey or expiry date."""
    return hashlib.sha256("".join(armored.split()).encode()).hexdigest()


def _recipients() -> tuple[Recipients, Revision]:
    settings = shapes.parse(_BackupSettings, files.read_or_empty(BACKUP_SETTINGS))
    keys = [key_digest(key) for key in settings["operators"]]
    names = settings.get("operator_names") or [f"operator {number + 1}" for number in range(len(keys))]
    digest = hashlib.sha256(" ".join(sorted(keys)).encode()).hexdigest()
    return (
        Recipients(operators=dict(zip(keys, names, strict=True)), hosts=[host["name"] for host in settings["receivers"]]),
        Revision(digest=digest, key_id="", written=BACKUP_SETTINGS.stat().st_mtime),
    )


def _host_secret_revisions() -> dict[str, Revision]:
    """Return an HMAC of each secret, because a plain hash would let a reader test guesses.

    The key is the checkers' role id, which is random, equal on all nodes, and in no report. The HMAC has only 32 bits, so
    that even with the key it does not identify a generated secret.
    """
    settings = shapes.parse(_CheckerSettings, files.read_or_empty(CHECKER_SETTINGS))
    key = CHECKER_SETTINGS.with_name("role-id").read_bytes().strip()
    if not key:
        return {}

    def revision(name: str) -> Revision:
        file = CHECKER_SETTINGS.with_name("dyndns") / name
        digest, key_id = (hmac.digest(key, text, "sha256")[:4].hex() for text in (file.read_bytes().strip(), b"key id"))
        return Revision(digest=digest, key_id=key_id, written=file.stat().st_mtime)

    return {entry["name"]: revision(entry["name"]) for entry in settings["names"]}
