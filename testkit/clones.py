"""Git checkouts of an inventory, for tests."""

import os
import subprocess
from pathlib import Path

from testkit.system_programs import need


def git(folder: Path, *arguments: str | Path) -> str:
    """Run git without the configuration of this machine, and return its output."""
    environment = {"PATH": os.environ["PATH"], "GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1"}
    identity = ["-c", f"user.name={folder.name}", "-c", "user.email=operator@example.org", "-c", "init.defaultBranch=main"]
    return subprocess.check_output([need("git"), *identity, *arguments], cwd=folder, env=environment, text=True).strip()


def commit(folder: Path, message: str = "change") -> str:
    """Commit all files, and return the commit."""
    git(folder, "add", "--all")
    git(folder, "commit", "--allow-empty", "--message", message)
    return git(folder, "rev-parse", "HEAD")
