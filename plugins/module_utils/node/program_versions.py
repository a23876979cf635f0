"""Checksums of the programs that the role host_program has installed, for comparison with the controller's code."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable
from pathlib import Path

LOCAL = Path("/usr/local")


def digest(contents: Iterable[bytes]) -> str:
    """Return one digest of several files that does not depend on their order."""
    return hashlib.sha256(b"".join(sorted(hashlib.sha256(content).digest() for content in contents))).hexdigest()


def installed(local: Path = LOCAL) -> dict[str, dict[str, str]]:
    """Return command → its `package`, and the `digest` of its launcher and its code."""
    programs = {}
    for settings in sorted(local.glob("lib/*/launcher.conf")):
        library = settings.parent
        if package := re.search(r"^package=(\w+)$", settings.read_text(errors="replace"), re.MULTILINE):
            paths = [*library.rglob("*.py"), *local.glob(f"*bin/{library.name}")]
            programs[library.name] = {"package": package[1], "digest": digest(path.read_bytes() for path in paths)}
    return programs
