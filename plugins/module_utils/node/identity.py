"""Identifies the node on this host from its server's configuration. Needs only the standard library.

Host names prove nothing: cloud images choose their own. A deployment keeps the configuration true, because it makes the same
check before it writes one.
"""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path

from ..products import PRODUCTS
from . import settings


def another_node(node_id: str, members: Collection[str], root: Path = Path("/")) -> str:
    """Return the id of the node that this host is, if that is not `node_id`. Empty: it is that node, or none yet.

    A former member without data can take a new name.

    Args:
        node_id: the node that the run expects here.
        members: node ids of the members in the inventory.
        root: the root of the filesystem.
    """
    for product in PRODUCTS.values():
        file = root / product.paths["config_dir"].lstrip("/") / product.config_file
        text = file.read_text(errors="replace") if file.is_file() else ""
        storage = settings.storage(text)
        found, data_dir = storage.get("node_id", ""), storage.get("path", "")
        if found not in ("", node_id) and (found in members or (root / data_dir.lstrip("/") / "raft/raft.db").is_file()):
            return found
    return ""
