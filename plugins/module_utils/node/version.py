"""Compares the version of this collection with the version that last deployed a host."""

from __future__ import annotations

import re
from pathlib import Path

VERSION = "3.0.0"  # must match galaxy.yml, which is not part of an installed collection
FILE = Path("etc/egi-secrets-version")


def numbers(version: str) -> tuple[int, ...]:
    """Return (major, minor, patch) for a version such as v2.7.2; an empty tuple for any other text."""
    match = re.match(r"v?(\d+)\.(\d+)\.(\d+)", version)
    return tuple(map(int, match.groups())) if match else ()


def deployed(root: Path = Path("/")) -> str:
    """Return the version that has deployed this host; empty if none is recorded."""
    try:
        return ".".join(map(str, numbers((root / FILE).read_text(encoding="ascii", errors="replace"))))
    except OSError:
        return ""


def problem(found: str) -> str:
    """Return a message if a newer version than this one has deployed the service; otherwise an empty text."""
    if numbers(found) <= numbers(VERSION):
        return ""
    return f"egi.secrets {found} has deployed this service, but this controller has {VERSION}. Update it: docs/upgrading.md."
