"""Skips a test if this machine lacks what it needs. With REQUIRE_PROGRAMS=1, as in CI, the test fails instead."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path
from typing import NoReturn

import pytest

CACHE = Path(__file__).resolve().parents[1] / ".cache"
# `make test-programs` installs these into the checkout.
IN_CACHE = {
    "actionlint": "actionlint/bin",
    "mtail": "monitoring/usr/bin",
    "promtool": "monitoring/usr/bin",
    "vault": "vault/bin",
    "weed": "seaweedfs/bin",
}


def need(program: str) -> Path:
    """Return the path of a system program."""
    cached = shutil.which(program, path=CACHE / IN_CACHE[program]) if program in IN_CACHE else None
    return Path(cached or shutil.which(program) or _missing(f"the program {program}"))


def need_user_namespaces() -> None:
    """Skip the test without user namespaces. Ubuntu 24.04 and most containers deny them to unprivileged users."""
    probe = [str(need("unshare")), "--user", "--map-root-user", "--mount", "--net", "true"]
    if subprocess.run(probe, capture_output=True, check=False).returncode:
        _missing("user namespaces (unshare --user)")


def _missing(what: str) -> NoReturn:
    if os.environ.get("REQUIRE_PROGRAMS") == "1":
        pytest.fail(f"This test needs {what}. See `make test-programs` in CONTRIBUTING.md.", pytrace=False)
    pytest.skip(f"needs {what}")
