"""Reads the git checkout that contains the inventory. No command changes it, or contacts a remote."""

from __future__ import annotations

import os
import shutil
from dataclasses import dataclass

from ..common import commands
from ..errors import SecretsError

_TIMEOUT = 30.0  # seconds
_OTHER_REPOSITORY = ("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE")  # git sets these for its hooks


class GitError(SecretsError):
    """A git command has failed."""


@dataclass(frozen=True)
class Checkout:
    """A directory of a checkout, the commit of its HEAD, and whether tracked files have uncommitted changes."""

    directory: str
    commit: str
    uncommitted: bool

    def contains(self, commit: str) -> bool | None:
        """Return whether a commit is HEAD or one of its ancestors. None: a shallow clone cannot tell."""
        # Do not pass the commit to git, because a partial clone would fetch it from the remote.
        if commit in _git(self.directory, "rev-list", self.commit).split():
            return True
        if _git(self.directory, "rev-parse", "--is-shallow-repository") != "true":
            return False
        descendants = _git(self.directory, "rev-list", "--all", "--ancestry-path", f"^{self.commit}").split()
        return False if commit in descendants else None


def find(directory: str) -> Checkout | None:
    """Return the checkout of a directory. None: git is not installed, tracks no file there, or has no commit yet.

    Raises:
        GitError: there is a repository, but git cannot read it.
    """
    if not shutil.which("git"):
        return None
    try:
        tracked = _git(directory, "ls-files")
    except GitError as error:
        if "not a git repository" in str(error):
            return None
        raise
    commit = tracked and _git(directory, "rev-list", "--max-count=1", "--ignore-missing", "HEAD", "--")
    if not commit:
        return None
    return Checkout(directory, commit, bool(_git(directory, "status", "--porcelain", "--untracked-files=no")))


def _git(directory: str, *arguments: str) -> str:
    environment = {name: value for name, value in os.environ.items() if name not in _OTHER_REPOSITORY} | {"LC_ALL": "C"}
    try:
        result = commands.run(["git", "--no-optional-locks", "-C", directory, *arguments], _TIMEOUT, environment=environment)
    except OSError as error:
        raise GitError(f"git {arguments[0]} failed in {directory}: {error}") from None
    if result.returncode:
        raise GitError(f"git {arguments[0]} failed in {directory}: {' '.join(result.stderr.split())}")
    return result.stdout.strip()
