"""Identifies the node on this host from its server's configuration. Needs only the standard library.

Host names are unreliable, because cloud images set their own. The configuration is reliable: each deployment verifies the
node id before it overwrites the file.
"""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path

from ..common.file_types import is_file
from ..products import PRODUCTS
from . import settings


def another_node(node_id: str, members: Collection[str], root: Path = Path("/")) -> str:
    """Return the node id in this host's configuration if it differs from `node_id`; otherwise an empty string.

    The id of a former member without Raft data is ignored, so that the host can be reused under a new name.

    Args:
        node_id: the node that the run expects here.
        members: node ids of the members in the inventory.
        root: the root of the filesystem.
    """
    for product in PRODUCTS.values():
        file = root / product.paths["config_dir"].lstrip("/") / product.config_file
        text = file.read_text(errors="replace") if is_file(file) else ""
        storage = settings.storage(text)
        configured_id, data_dir = storage.get("node_id", ""), storage.get("path", "")
        if configured_id not in ("", node_id) and (
            configured_id in members or is_file(root / data_dir.lstrip("/") / "raft/raft.db")
        ):
            return configured_id
    return ""
