"""Reads the files in which a node or a controller keeps the key shares that a rekey has replaced."""

from __future__ import annotations

import json
from contextlib import suppress
from pathlib import Path


def fingerprints(bundle: Path) -> dict[str, list[str]]:
    """Return bundle id → the PGP keys of its shares, for each retired bundle beside the unseal bundle.

    A damaged file is skipped, because it must not prevent an unseal. A rekey reads the copies of all nodes.
    """
    found = {}
    for file in bundle.parent.glob(f"{bundle.stem}.retired-*{bundle.suffix}"):
        with suppress(OSError, ValueError, LookupError, TypeError):
            content = json.loads(file.read_text())
            found[str(content["bundle_id"])] = [str(share["fingerprint"]) for share in content["shares"]]
    return found
