"""Reads and writes the ledger, the list of objects that this project manages. The server does not record who created them.

It has one document for each kind in a KV mount (version 2) that only operators can read. Documents are written with
check-and-set and before the changes themselves, so an interrupted run leaves too many names in it, which does no harm. The
names are one text with a line for each, because OpenBao refuses JSON with more than a thousand strings
(max_request_json_strings).
"""

import base64
import hashlib
import hmac
import os
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ...module_utils.common.operations import LEDGER, MOUNT
from ...module_utils.errors import ReconcileError, RefusedError
from ...module_utils.node.version import VERSION
from ..api.server import FORBIDDEN, Server
from .objects import KINDS, Ident

SECRETS, VOS = "secrets", "vos"
DOCUMENTS = (*KINDS, VOS, SECRETS)
_VERSION = LEDGER.data("version")
_SCRYPT = {"n": 2**14, "r": 8, "p": 1}


@dataclass
class Ledger:
    """Content of the ledger.

    Attributes:
        managed: names of the managed objects by kind, and of all VOs that have a folder.
        hashes: salt and hash of each field that the server does not return, by `kind:name:field`.
        versions: version of each document for check-and-set; 0 if it does not exist.
        has_hashes: false if the login may not read the hashes, so that secret fields cannot be compared.
        fingerprints: the fingerprint of each managed CA, by its name. Release 2.0.0 did not record them.
    """

    managed: dict[str, set[str]] = field(default_factory=lambda: {kind: set() for kind in (*KINDS, VOS)})
    hashes: dict[str, str] = field(default_factory=dict)
    versions: dict[str, int] = field(default_factory=dict)
    has_hashes: bool = True
    fingerprints: dict[str, str] = field(default_factory=dict)

    def has(self, ident: Ident) -> bool:
        """Return whether this project manages the object."""
        return ident.name in self.managed[ident.kind]


def read(server: Server) -> Ledger:
    """Read the ledger. It is empty if its mount or documents do not exist yet."""
    ledger = Ledger()
    found = server.each(DOCUMENTS, lambda document: _document(server, document))
    for document, response in zip(DOCUMENTS, found, strict=True):
        ledger.has_hashes &= response is not None
        if not response:
            continue
        # A deleted document has no data, but check-and-set still needs its version.
        ledger.versions[document] = int((response.get("metadata") or {}).get("version") or 0)
        content = response.get("data") or {}
        if document == SECRETS:
            ledger.hashes = {str(key): str(value) for key, value in (content.get("hashes") or {}).items()}
        else:
            names = content.get("names") or ""
            ledger.managed[document] = set(names.split() if isinstance(names, str) else names)  # older releases wrote a list
            ledger.fingerprints |= content.get("fingerprints") or {}
    return ledger


def write(
    server: Server,
    ledger: Ledger,
    managed: Mapping[str, Iterable[str]],
    hashes: Mapping[str, str],
    fingerprints: Mapping[str, str] | None = None,
) -> Ledger:
    """Write the documents that changed, and return the new ledger.

    Args:
        server: the API, with a token that may write the ledger.
        ledger: the ledger as it was read.
        managed: the new names by kind.
        hashes: the new hashes.
        fingerprints: fingerprints to add. Those of CAs that are no longer managed are dropped.

    Raises:
        ReconcileError: another run changed the ledger after it was read.
    """
    after = Ledger({kind: set(names) for kind, names in managed.items()}, dict(hashes), dict(ledger.versions))
    known = {**ledger.fingerprints, **(fingerprints or {})}
    after.fingerprints = {name: known[name] for name in sorted(known.keys() & after.managed["key"])}
    for document in DOCUMENTS:
        content: dict[str, object]
        if document == SECRETS:
            same, content = after.hashes == ledger.hashes, {"hashes": after.hashes}
        else:
            same = after.managed[document] == ledger.managed[document]
            content = {"names": "\n".join(sorted(after.managed[document]))}
        if document == "key":
            same &= after.fingerprints == ledger.fingerprints
            content["fingerprints"] = after.fingerprints
        if same:
            continue
        try:
            body = {"data": content, "options": {"cas": ledger.versions.get(document, 0)}}
            response = server.write(LEDGER.data(document), body)
        except RefusedError as error:
            if error.outdated:
                raise ReconcileError(
                    f"Another run changed the configuration at the same time: {MOUNT}/{LEDGER.path}/{document} is newer "
                    "than what this run read. Wait until the other run has ended, and run this again."
                ) from None
            raise
        after.versions[document] = int((response.get("data") or {}).get("version") or 0)
    return after


def configured_by(server: Server) -> str:
    """Return the version of this collection that last configured the service; empty if none is recorded."""
    return str(((server.read(_VERSION) or {}).get("data") or {}).get("version") or "")


def record_version(server: Server) -> None:
    """Record the current version of this collection as the one that last configured the service."""
    if configured_by(server) != VERSION:
        server.write(_VERSION, {"data": {"version": VERSION}})


def hash_of(secret: str) -> str:
    """Return a salted hash of a secret (scrypt, RFC 7914) for `matches`."""
    salt = os.urandom(16)
    return ":".join(base64.b64encode(part).decode() for part in (salt, _scrypt(secret, salt)))


def matches(secret: str, hashed: str) -> bool:
    """Return whether a secret has this hash."""
    try:
        salt, digest = (base64.b64decode(part, validate=True) for part in hashed.split(":"))
    except ValueError:
        return False
    return hmac.compare_digest(_scrypt(secret, salt), digest)


def _scrypt(secret: str, salt: bytes) -> bytes:
    return hashlib.scrypt(str(secret).encode(), salt=salt, **_SCRYPT)


def _document(server: Server, document: str) -> dict[str, Any] | None:
    """Return a document, which is empty if it does not exist, or None if the login may not read it."""
    try:
        return server.read(LEDGER.data(document)) or {}
    except RefusedError as error:
        if document == SECRETS and error.status == FORBIDDEN:  # the CI job that reviews changes may not read the hashes
            return None
        raise
