"""Read and filter a Raft snapshot. This needs no key: the paths in it are in clear, the values are encrypted.

A snapshot is a gzipped tar of `meta.json`, `state.bin` and their checksums. `state.bin` is a sequence of length-delimited
protobuf messages {1: path, 2: value}. Seen with OpenBao 2.7.2 and HashiCorp Vault 1.14.3.
"""

from __future__ import annotations

import gzip
import hashlib
import io
import json
import re
import tarfile
import tempfile
import zlib
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import IO, Any

from ..common.backup_errors import BackupError

_STATE, _META, _SUMS = "state.bin", "meta.json", "SHA256SUMS"
_MAX_METADATA_BYTES = 1 << 20
_MAX_RECORD_BYTES = 64 << 20  # the servers accept far less
_DAMAGE_ERRORS = (
    tarfile.TarError,
    gzip.BadGzipFile,
    zlib.error,
    EOFError,
    KeyError,
    ValueError,
    OverflowError,
    RecursionError,
)
_PATH_FIELD_TAG = 0x0A  # field 1, length-delimited

# Records that a restored server must not have: the audit devices of other hosts, which may be impossible to open, and all
# tokens and leases, since revoked ones would be valid again.
AUDIT = ("core/audit", "core/local-audit")
TOKENS = ("sys/token", "sys/expire")


def check(path: Path) -> int:
    """Verify a snapshot's checksums.

    Returns:
        The index of the last Raft entry in it.

    Raises:
        BackupError: it is incomplete, changed, or not a snapshot.
    """
    try:
        with tarfile.open(path, "r:gz") as archive:
            sums, metadata_files = {}, {}
            for member in archive:
                content = archive.extractfile(member)
                if content is None:
                    continue
                if member.name == _STATE:
                    sums[_STATE] = hashlib.file_digest(content, "sha256").hexdigest()  # type: ignore[call-overload]
                else:
                    metadata_files[member.name] = content.read(_MAX_METADATA_BYTES)
                    sums[member.name] = hashlib.sha256(metadata_files[member.name]).hexdigest()
        expected = dict(line.split(maxsplit=1)[::-1] for line in metadata_files[_SUMS].decode().splitlines())
        if _STATE not in expected or any(sums.get(name) != digest for name, digest in expected.items()):
            raise ValueError("wrong checksums")
        return int(_parse_meta(metadata_files[_META])["Index"])
    except (*_DAMAGE_ERRORS, OSError) as error:
        raise BackupError(f"{path.name} is not a complete snapshot: {error}") from None


def copy_filtered(source: Path, target: Path, keep: Callable[[str], bool]) -> None:
    """Write a snapshot that has only some of the records.

    Args:
        source: the complete snapshot.
        target: the file to write, mode 0600.
        keep: returns whether the record with this path is kept.

    Raises:
        BackupError: the source is not a complete snapshot.
        OSError: the target cannot be written.
    """
    with tempfile.TemporaryFile(dir=target.parent) as state:
        metadata_files: dict[str, bytes] = {}
        try:
            with tarfile.open(source, "r:gz") as archive:
                for member in archive:
                    content = archive.extractfile(member)
                    if content is None:
                        continue
                    if member.name != _STATE:
                        metadata_files[member.name] = content.read(_MAX_METADATA_BYTES)
                        continue
                    for path, record in _records(content):
                        if keep(path):
                            state.write(record)
            meta = _parse_meta(metadata_files[_META])
        except _DAMAGE_ERRORS as error:
            raise BackupError(f"{source.name} is not a complete snapshot: {error}") from None
        meta["Size"] = state.tell()
        metadata_files[_META] = json.dumps(meta).encode()
        state.seek(0)
        sums = {
            _STATE: hashlib.file_digest(state, "sha256").hexdigest(),
            _META: hashlib.sha256(metadata_files[_META]).hexdigest(),
        }
        metadata_files[_SUMS] = "".join(f"{digest}  {name}\n" for name, digest in sums.items()).encode()
        state.seek(0)
        target.touch(mode=0o600)
        with tarfile.open(target, "w:gz", compresslevel=1) as archive:
            _add_file(archive, _META, io.BytesIO(metadata_files[_META]), len(metadata_files.pop(_META)))
            _add_file(archive, _STATE, state, meta["Size"])
            for name, text in metadata_files.items():
                _add_file(archive, name, io.BytesIO(text), len(text))


def read_values(path: Path, wanted: Callable[[str], bool]) -> dict[str, bytes]:
    """Return records of a snapshot as they are stored, encrypted, by path."""
    return {name: record for name, record in _records_of(path) if wanted(name)}


def paths(path: Path) -> Iterator[str]:
    """Yield the path of each record of a snapshot."""
    return (name for name, _ in _records_of(path))


def sizes(path: Path) -> Iterator[tuple[str, int]]:
    """Yield the path of each record of a snapshot, and its size in bytes."""
    return ((name, len(record)) for name, record in _records_of(path))


def streamed_sizes(stream: IO[bytes]) -> Iterator[tuple[str, int]]:
    """Like `sizes`, but read the snapshot from a stream, so that it needs no disk space.

    Raises:
        BackupError: it is not complete.
    """
    try:
        with tarfile.open(fileobj=stream, mode="r|gz") as archive:
            for member in archive:
                if member.name == _STATE and (state := archive.extractfile(member)):
                    yield from ((name, len(record)) for name, record in _records(state))
            archive.getmember(_SUMS)
    except _DAMAGE_ERRORS as error:
        raise BackupError(f"The snapshot is not complete: {error}") from None


def version(path: Path) -> str:
    """Return the newest server version that has been active with a snapshot's data; empty if none is recorded."""
    matches = (re.fullmatch(r"core/versions/(\d+)\.(\d+)\.(\d+).*", name) for name in paths(path))
    return ".".join(map(str, max((tuple(map(int, match.groups())) for match in matches if match), default=())))


def approles(path: Path) -> list[str]:
    """Return the names of the AppRoles in a snapshot. Their role ids distinguish them from other auth methods' roles."""
    matches = (re.fullmatch(r"auth/([0-9a-f-]+)/(role|role_id)/([\w.-]+)", name) for name in paths(path))
    records = [match.groups() for match in matches if match]
    methods = {method for method, kind, _ in records if kind == "role_id"}
    return sorted({name for method, kind, name in records if kind == "role" and method in methods})


def key_numbers(path: Path) -> tuple[int, int]:
    """Return the threshold and the total number of unseal key shares, which a snapshot stores unencrypted.

    Raises:
        BackupError: the snapshot's server does not use a Shamir seal.
    """
    record = b"".join(read_values(path, lambda name: name == "core/seal-config").values())
    fields = dict(re.findall(rb'"(type|secret_threshold|secret_shares)":"?(\w*)', record))
    if fields.get(b"type") not in (b"shamir", b""):
        raise BackupError(f"{path.name} is from a server that is not unsealed with key shares")
    return int(fields[b"secret_threshold"]), int(fields[b"secret_shares"])


def _records_of(path: Path) -> Iterator[tuple[str, bytes]]:
    try:
        with tarfile.open(path, "r:gz") as archive:
            state = archive.extractfile(_STATE)
            if state is None:
                raise ValueError(f"it has no {_STATE}")
            yield from _records(state)
    except _DAMAGE_ERRORS as error:
        raise BackupError(f"{path.name} is not a complete snapshot: {error}") from None


def _parse_meta(content: bytes) -> dict[str, Any]:
    meta = json.loads(content)
    if not isinstance(meta, dict) or not isinstance(meta.get("Index"), int):
        raise ValueError(f"{_META} has no index")
    return meta


def _add_file(archive: tarfile.TarFile, name: str, content: IO[bytes], size: int) -> None:
    member = tarfile.TarInfo(name)
    member.size, member.mode = size, 0o600
    archive.addfile(member, content)


def _records(state: IO[bytes]) -> Iterator[tuple[str, bytes]]:
    """Yield the path of each record, and the record with its length in front."""
    while prefix := _read_varint(state):
        size = _decode_varint(prefix)
        if size > _MAX_RECORD_BYTES:
            raise ValueError("a record is too large")
        message = state.read(size)
        if len(message) != size or not message or message[0] != _PATH_FIELD_TAG:
            raise ValueError("truncated or unknown record")
        fields = io.BytesIO(message[1:])
        yield fields.read(_decode_varint(_read_varint(fields))).decode(errors="replace"), prefix + message


def _read_varint(stream: IO[bytes]) -> bytes:
    """Read the bytes of one protobuf varint; empty at the end of the stream."""
    encoded = b""
    while byte := stream.read(1):
        encoded += byte
        if byte[0] < 0x80:  # noqa: PLR2004 - the last byte has the highest bit clear
            return encoded
    if encoded:
        raise ValueError("truncated record")
    return encoded


def _decode_varint(varint: bytes) -> int:
    return sum((byte & 0x7F) << 7 * position for position, byte in enumerate(varint))
