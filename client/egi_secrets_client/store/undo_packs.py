"""The format of a pack, which is one locker entry, `cubbyhole/<pack>`, with the undo copies of many secrets.

The server deletes the entries of a locker one by one, so `logout` would time out if an import made one for each secret.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ..base.values import Values, as_compact_json, from_json

FORMAT = 1
PACK_SIZE = 150_000  # bytes in the request. The server stores up to six bytes for each, and at most 1 MiB


def as_item(path: str, copy: Values) -> str:
    """Return the text that a pack has for the copy of one full path."""
    return (as_compact_json(path) + b":" + as_compact_json(copy)).decode()


def pack(items: Iterable[str]) -> dict[str, Any]:
    """Return the content of a pack. The copies are one JSON text, because the server limits the strings in a request."""
    return {"format": FORMAT, "copies": "{" + ",".join(items) + "}"}


def unpack(stored: Values) -> dict[str, Any]:
    """Return the copies in a pack by their full paths. The result is empty for an unknown format."""
    return dict(from_json(stored["copies"])) if str(stored.get("format")) == str(FORMAT) else {}
