"""Reads the git checkout that contains the inventory. No command changes it, or contacts a remote."""

from __future__ import annotations

import os
import shutil
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from pathlib import Path

from ..common import commands
from ..errors import SecretsError

_TIMEOUT = 30.0  # seconds
_OTHER_REPOSITORY = ("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE")  # git sets these for its hooks
_SUBMODULE_MODE = "160000"  # of an entry in the index


class GitError(SecretsError):
    """A git command has failed."""


@dataclass(frozen=True)
class Checkout:
    """The state of a checkout. Paths are absolute.

    Attributes:
        directory: the directory of the inventory.
        commit: its HEAD.
        modified: whether tracked files have uncommitted changes.
        untracked: the files that Ansible reads, and that git neither tracks nor ignores.
        stale_submodules: the submodules in `directory` that are empty, or at another commit than the checkout specifies.
    """

    directory: str
    commit: str
    modified: bool
    untracked: list[str]
    stale_submodules: list[str]

    @property
    def uncommitted(self) -> bool:
        """Whether the inventory differs from the commit."""
        return bool(self.modified or self.untracked or self.stale_submodules)

    def contains(self, commit: str) -> bool | None:
        """Return whether a commit is HEAD or one of its ancestors. None: a shallow clone cannot tell."""
        # Do not pass the commit to git, because a partial clone would fetch it from the remote.
        if commit in _git(self.directory, "rev-list", self.commit).split():
            return True
        if _git(self.directory, "rev-parse", "--is-shallow-repository") != "true":
            return False
        descendants = _git(self.directory, "rev-list", "--all", "--ancestry-path", f"^{self.commit}").split()
        return False if commit in descendants else None


def find_all(directories: Iterable[Path], files: Collection[Path]) -> list[Checkout]:
    """Return the checkouts of those directories that have one. See `find`.

    Raises:
        GitError: git cannot read the first repository. The others are left out in that case.
    """
    found: list[Checkout] = []
    for directory in directories:
        try:
            found += filter(None, [find(str(directory), files)])
        except GitError:
            if not found:
                raise
    return found


def find(directory: str, files: Collection[Path] = ()) -> Checkout | None:
    """Return the checkout of a directory. None: git is not installed, tracks no file there, or has no commit yet.

    Args:
        directory: the directory of the inventory.
        files: the absolute paths of the files that Ansible reads. Their directories must not be symbolic links.

    Raises:
        GitError: there is a repository, but git cannot read it.
    """
    if not shutil.which("git"):
        return None
    try:
        tracked = _git(directory, "ls-files", "--stage", "-z")
    except GitError as error:
        if "not a git repository" in str(error):
            return None
        raise
    commit = tracked and _git(directory, "rev-list", "--max-count=1", "--ignore-missing", "HEAD", "--")
    if not commit:
        return None
    submodules = _submodules(Path(directory).resolve(), tracked)
    heads = {path: _git(str(path), "rev-parse", "HEAD") for path in submodules if (path / ".git").exists()}
    repositories = [Path(_git(directory, "rev-parse", "--show-toplevel")), *heads]
    return Checkout(
        directory,
        commit,
        modified=bool(_git(directory, "status", "--porcelain", "--untracked-files=no", "--ignore-submodules=untracked")),
        untracked=sorted(file for repository in repositories for file in _untracked(repository, files)),
        stale_submodules=[str(path) for path, wanted in submodules.items() if heads.get(path) != wanted],
    )


def _submodules(directory: Path, index: str) -> dict[Path, str]:
    """Return path → commit of each submodule in the output of `git ls-files --stage -z`."""
    entries = (entry.partition("\t") for entry in index.split("\0") if entry.startswith(_SUBMODULE_MODE))
    return {directory / name: fields.split()[1] for fields, _, name in entries}


def _untracked(repository: Path, files: Collection[Path]) -> list[str]:
    """Return those of the files that are in a repository, and that git neither tracks nor ignores."""
    paths = [f":(literal){file.relative_to(repository)}" for file in files if file.is_relative_to(repository)]
    names = _git(str(repository), "ls-files", "--others", "--exclude-standard", "-z", "--", *paths) if paths else ""
    return [str(repository / name) for name in names.split("\0") if name]


def _git(directory: str, *arguments: str) -> str:
    environment = {name: value for name, value in os.environ.items() if name not in _OTHER_REPOSITORY} | {"LC_ALL": "C"}
    try:
        result = commands.run(["git", "--no-optional-locks", "-C", directory, *arguments], _TIMEOUT, environment=environment)
    except OSError as error:
        raise GitError(f"git {arguments[0]} failed in {directory}: {error}") from None
    if result.returncode:
        raise GitError(f"git {arguments[0]} failed in {directory}: {' '.join(result.stderr.split())}")
    return result.stdout.strip()
