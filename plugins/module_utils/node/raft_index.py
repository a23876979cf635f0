"""Reads from a node's disk how far its Raft log goes, which a sealed or stopped server does not report.

Both files are bbolt databases. For their pages, see https://github.com/etcd-io/bbolt, internal/common/page.go and meta.go.
"""

from __future__ import annotations

import re
import struct
from pathlib import Path
from typing import BinaryIO

_MAGIC = 0xED0CDAED
_META = struct.Struct("=16xI4xI4xQ24xQ")  # magic number, size of a page, root page, transaction
_PAGE = struct.Struct("=8xHHI")  # kind, number of elements, number of further pages
_BRANCH = struct.Struct("=8xQ")  # child page
_LEAF = struct.Struct("=4xIII")  # offset, size of the key, size of the value
_BUCKET = struct.Struct("=Q8x")  # root page. If it is 0, the page follows
_LEAF_PAGE = 2
_MAX_DEPTH, _MAX_BYTES = 16, 1 << 26  # limits for a damaged file
_TERM_AND_INDEX = re.compile(rb"\x08[\x80-\xff]*[\x00-\x7f]\x10([\x80-\xff]*[\x00-\x7f])")  # protobuf: two varints


def last_index(log: Path) -> int | None:
    """Return the last Raft entry that this node has received; None if it cannot be read.

    Args:
        log: `raft/raft.db` in the server's data directory.
    """
    try:
        logged = max(map(int.from_bytes, _last_entries(log, b"logs")), default=0)
        # After the node has received a snapshot, its data is ahead of its log.
        applied = _TERM_AND_INDEX.fullmatch(_last_entries(log.parent.parent / "vault.db", b"config")[b"latest_indexes"])
    except (OSError, ValueError, KeyError, struct.error):
        return None
    return max(logged, sum((byte & 0x7F) << (7 * place) for place, byte in enumerate(applied[1]))) if applied else None


def _last_entries(database: Path, bucket: bytes) -> dict[bytes, bytes]:
    """Return the entries on the last page of a bucket, which has the highest keys."""
    with database.open("rb") as file:
        magic, size, root, transaction = _META.unpack(file.read(_META.size))
        if magic != _MAGIC:
            raise ValueError("not a bbolt database")
        file.seek(size)
        _, _, other_root, other_transaction = _META.unpack(file.read(_META.size))
        header = _last_leaf(file, size, other_root if other_transaction > transaction else root)[bucket]
        (number,) = _BUCKET.unpack_from(header)
        return _last_leaf(file, size, number) if number else _entries(header[_BUCKET.size :])


def _last_leaf(file: BinaryIO, size: int, number: int) -> dict[bytes, bytes]:
    for _ in range(_MAX_DEPTH):
        file.seek(number * size)
        header = file.read(_PAGE.size)
        kind, count, further = _PAGE.unpack(header)
        page = header + file.read(min((further + 1) * size, _MAX_BYTES))
        if kind == _LEAF_PAGE:
            return _entries(page)
        (number,) = _BRANCH.unpack_from(page, _PAGE.size + (count - 1) * _BRANCH.size)
    raise ValueError("the pages form a loop")


def _entries(leaf: bytes) -> dict[bytes, bytes]:
    entries = {}
    for element in range(_PAGE.unpack_from(leaf)[1]):
        start = _PAGE.size + element * _LEAF.size
        offset, key_size, value_size = _LEAF.unpack_from(leaf, start)
        value = start + offset + key_size
        entries[leaf[start + offset : value]] = leaf[value : value + value_size]
    return entries
