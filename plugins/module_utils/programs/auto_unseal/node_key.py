"""Manages the node's PGP key. clevis encrypts one copy of the private key for each other member's tang server.

`clevis encrypt sss` with a threshold of 1 would also let any one tang server decrypt the key. But separate copies can be
added and removed while a member is down, and only one tang server is contacted at a time.
"""

from __future__ import annotations

import base64
import fcntl
import json
import logging
import shutil
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any

from ...common import files
from ...common.file_types import exists
from . import commands
from .errors import DamagedError, UnsealError
from .settings import Settings

log = logging.getLogger(__name__)

FORMAT = 1
_URL = "http://tang"  # a placeholder that clevis stores. curl connects to the member's current address instead
_CURL_TIMEOUT = 10  # seconds; set for curl, because clevis has no timeout of its own


@dataclass(frozen=True)
class NodeKey:
    """The content of key.json. `copies` maps each member to the private key, encrypted (as a JWE) for its tang server."""

    fingerprint: str
    public_key: str
    copies: Mapping[str, str]

    @property
    def key_ids(self) -> dict[str, str]:
        """Member → ID of the tang key that decrypts its copy, read from the JWE header (RFC 7516)."""
        headers = {member: jwe.partition(".")[0] + "==" for member, jwe in self.copies.items()}
        return {member: json.loads(base64.urlsafe_b64decode(header))["kid"] for member, header in headers.items()}


def file(settings: Settings) -> Path:
    """Return the file with the node's key."""
    return settings.state / "key.json"


def read(path: Path) -> NodeKey | None:
    """Return the node's key; None if it has none.

    Raises:
        UnsealError: it is damaged, or a later release has written it.
    """
    content = files.read_json(path, DamagedError, format=int)
    if content and content.get("format") != FORMAT:
        raise UnsealError(f"{path} has the format {content.get('format')}. Use the release that wrote it.")
    if not content:
        return None
    try:
        key = NodeKey(content["fingerprint"], content["public_key"], content["copies"])
        _ = key.key_ids
    except (KeyError, TypeError, ValueError, AttributeError):
        raise DamagedError(path) from None
    return key


def bind(settings: Settings, advertisements: Mapping[str, Mapping[str, Any]]) -> tuple[list[str], list[str]]:
    """Encrypt a copy of the node's key for each member's tang server that has none. If no copy is usable, create a new key.

    Args:
        settings: the settings of this node.
        advertisements: member → result of `tang.advertisement`. Members that are down are omitted; their copies are kept.

    Returns:
        What was changed, and warnings.

    Raises:
        UnsealError: a tang server does not decrypt its copy. Nothing was changed.
    """
    with _work_directory(settings) as work_dir:
        old = read(file(settings))
        kept = {
            member: old.copies[member]
            for member, key_id in (old.key_ids.items() if old else ())
            if old and member in settings.peers and (member not in advertisements or key_id in advertisements[member]["ids"])
        }
        missing = [member for member in settings.peers if member in advertisements and member not in kept]
        changes = [f"removed the copy for {member}" for member in (old.copies if old else ()) if member not in kept]
        if not missing and not kept:
            file(settings).unlink(missing_ok=True)
            return changes, []
        warnings = []
        if old and kept:
            key = replace(old, copies=kept)
            try:
                secret = _decrypt_key(settings, key, kept, work_dir) if missing else b""
            except UnsealError:
                if kept.keys() & advertisements.keys():
                    raise
                # A new key would hold no shares, so keep this one until the absent members are back.
                warnings.append(_absent_helpers_warning(settings.node, kept, missing))
                secret, missing = b"", []
        else:
            key, secret = _create(settings.node, work_dir)
            changes.append(f"created the key {key.fingerprint}")
        for member in missing:
            pin = json.dumps({"url": _URL, "adv": advertisements[member]["adv"]})
            jwe = commands.run("clevis", "encrypt", "tang", pin, stdin=secret, variables={"TMPDIR": str(work_dir)})
            key = replace(key, copies={**key.copies, member: jwe.decode().strip()})
            _decrypt_key(settings, key, [member], work_dir)
            changes.append(f"encrypted the key for {member}")
        if changes:
            files.write(file(settings), json.dumps({"format": FORMAT, **asdict(key)}, indent=1) + "\n")
        return changes, warnings


def _absent_helpers_warning(node: str, helpers: Iterable[str], missing: Iterable[str]) -> str:
    absent = " or ".join(helpers)
    return (
        f"{node} cannot unseal itself, because only {absent} can decrypt its key, and was not reached. The tang keys of "
        f"{', '.join(missing)} are new, for example after revoke_node_key. Run egi.secrets.site when {absent} is back. "
        f"Until then, operators must unseal {node} after a restart."
    )


@contextmanager
def opened(settings: Settings, key: NodeKey, helpers: Iterable[str]) -> Iterator[Path]:
    """Decrypt the node's private key, and yield an in-memory GnuPG home that contains it.

    Raises:
        UnsealError: none of the members in `helpers` could decrypt the key.
    """
    with _work_directory(settings) as work_dir:
        _gpg(work_dir, "--import", stdin=_decrypt_key(settings, key, helpers, work_dir))
        yield work_dir


def decrypt(home: Path, message: str) -> str:
    """Return a decrypted share, from its PGP message in base64.

    Raises:
        UnsealError: gpg failed.
    """
    share = _gpg(home, "--decrypt", stdin=base64.b64decode(message)).decode().strip()
    if not share:  # gpg reports no error for a message that is truncated within its first packet
        raise UnsealError("gpg failed: a share in the unseal bundle is incomplete.")
    return share


def _decrypt_key(settings: Settings, key: NodeKey, helpers: Iterable[str], work_dir: Path) -> bytes:
    problems = []
    for member in helpers:
        address = settings.peers[member][0]
        target = f"[{address}]:{settings.port}" if ":" in address else f"{address}:{settings.port}"
        source = f'interface = "{settings.source}"\n' if settings.source else ""
        (work_dir / ".curlrc").write_text(f'connect-to = "::{target}"\nmax-time = {_CURL_TIMEOUT}\n{source}')
        variables = {"CURL_HOME": str(work_dir), "TMPDIR": str(work_dir)}
        try:
            secret = commands.run("clevis", "decrypt", stdin=key.copies[member].encode(), variables=variables)
        except UnsealError as error:
            problems.append(f"The tang server of {member} at {target} did not decrypt the key of {settings.node}: {error}")
        else:
            log.warning("Decrypted the key %s with the help of %s.", key.fingerprint, member)
            return secret
    advice = (
        f"Check that the sites' firewalls allow port {settings.port} at the first of vault_peer_addresses, and read "
        "`journalctl -u auto-unseal-tang` there."
    )
    raise UnsealError(" ".join([*problems, advice]))


def _create(node: str, work_dir: Path) -> tuple[NodeKey, bytes]:
    """Return a new key and its secret part. The key never expires, because nothing would renew it."""
    unprotected = ("--pinentry-mode", "loopback", "--passphrase", "")
    _gpg(work_dir, *unprotected, "--quick-generate-key", f"auto-unseal of {node}", "ed25519", "cert", "never")
    listing = _gpg(work_dir, "--list-keys", "--with-colons").decode().splitlines()
    fingerprint = next(line.split(":")[9] for line in listing if line.startswith("fpr:"))
    _gpg(work_dir, *unprotected, "--quick-add-key", fingerprint, "cv25519", "encr", "never")
    public = _gpg(work_dir, "--armor", "--export").decode()
    return NodeKey(fingerprint, public, {}), _gpg(work_dir, *unprotected, "--export-secret-keys")


def _gpg(home: Path, *arguments: str, stdin: bytes = b"") -> bytes:
    return commands.run("gpg", "--batch", "--no-tty", "--quiet", "--homedir", str(home), *arguments, stdin=stdin)


@contextmanager
def _work_directory(settings: Settings) -> Iterator[Path]:
    """Yield an empty in-memory directory. A lock ensures that only one process uses it at a time."""
    settings.runtime.mkdir(mode=0o700, exist_ok=True)
    work_dir = settings.runtime / "work"
    with (settings.runtime / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        _remove(work_dir)  # left over from a killed process
        work_dir.mkdir(mode=0o700)
        try:
            yield work_dir
        finally:
            _remove(work_dir)


def _remove(work_dir: Path) -> None:
    if exists(work_dir):
        try:
            commands.run("gpgconf", "--homedir", str(work_dir), "--kill", "gpg-agent")
        finally:
            for secret in work_dir.glob("private-keys-v1.d/*"):
                secret.unlink()
            # Ignore errors, because the exiting gpg-agent is deleting its sockets at the same time.
            shutil.rmtree(work_dir, ignore_errors=True)
