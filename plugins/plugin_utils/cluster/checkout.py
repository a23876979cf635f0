"""Reads the git checkout that contains the inventory. No command changes it, or contacts a remote."""

import os
import shutil
import tempfile
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path

from ...module_utils.common import commands
from ...module_utils.common.file_types import exists, is_file
from ...module_utils.errors import SecretsError

_TIMEOUT = 30.0  # seconds
_OTHER_REPOSITORY = ("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE")  # git sets these for its hooks
# These change the meaning of the paths that a command gets. Editors such as Magit set them.
_PATHSPEC_MODES = ("GIT_LITERAL_PATHSPECS", "GIT_GLOB_PATHSPECS", "GIT_NOGLOB_PATHSPECS", "GIT_ICASE_PATHSPECS")
_SUBMODULE_MODE = "160000"  # of an entry in a tree
# With these settings, git would skip files in a new index too, or write to the repository.
_PLAIN_INDEX = [f"core.{name}=false" for name in ("sparseCheckout", "ignoreStat", "fsmonitor", "splitIndex")]


class GitError(SecretsError):
    """A git command has failed."""


@dataclass(frozen=True)
class UsedFiles:
    """The absolute paths that a run reads. Their directories are not symbolic links.

    Attributes:
        required: files that must be committed, unless git ignores them.
        if_tracked: files and directories that are compared only as far as the commit has them.
    """

    required: Collection[Path] = ()
    if_tracked: Collection[Path] = ()


@dataclass(frozen=True)
class Checkout:
    """The state of a checkout. Paths are absolute.

    Attributes:
        directory: the directory of the inventory.
        commit: its HEAD.
        root: the top directory of its repository.
        modified: the files in `directory`, and the used files, that differ from the commit or are missing.
        untracked: the used files that the commit lacks, and that git does not ignore.
        stale_submodules: the submodules with such files that are empty, or at another commit than the checkout specifies.
        outside: the required files that are not in this repository, and so were not compared.
    """

    directory: str
    commit: str
    root: Path
    modified: list[str]
    untracked: list[str]
    stale_submodules: list[str]
    outside: list[str] = field(default_factory=list)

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


def find_all(directories: Iterable[Path], files: UsedFiles) -> list[Checkout]:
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


def find(directory: str, files: UsedFiles | None = None) -> Checkout | None:
    """Return the checkout of a directory. None: git is not installed, tracks no file there, or has no commit yet.

    Args:
        directory: the directory of the inventory.
        files: what the run reads, in addition to the tracked files in that directory.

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
    files = files or UsedFiles()
    found = Checkout(directory, commit, Path(_git(directory, "rev-parse", "--show-toplevel")), [], [], [])
    _compare(found.root, {Path(directory).resolve(), *files.required, *files.if_tracked}, files.required, found)
    targets = {file.resolve() for file in files.required if is_file(file)}
    found.outside.extend(sorted(str(file) for file in targets if not file.is_relative_to(found.root)))
    return found


def committed(file: Path) -> bytes:
    """Return a file as the HEAD of its repository or submodule has it, without git's filters; empty if it is not there."""
    try:
        return os.fsencode(_git(str(file.parent), "cat-file", "blob", f"HEAD:./{file.name}"))
    except GitError:
        return b""


def _compare(root: Path, paths: Collection[Path], required: Collection[Path], found: Checkout) -> None:
    """Add to `found` how these paths differ from the HEAD of a repository, and from those of its submodules."""
    inside = [path for path in paths if path.is_relative_to(root)]
    tree = dict(_tree(root))
    found.modified.extend(_modified(root, inside))
    submodules = {path: commit for path, (mode, commit) in tree.items() if mode == _SUBMODULE_MODE}
    for submodule, commit in submodules.items():
        if any(submodule.is_relative_to(path) for path in inside):
            used = [submodule]
        elif not (used := [path for path in inside if path.is_relative_to(submodule)]):
            continue
        if exists(submodule / ".git") and _git(str(submodule), "rev-parse", "HEAD") == commit:
            _compare(submodule, used, required, found)
        else:
            found.stale_submodules.append(str(submodule))
    own = [file for file in required if file.is_relative_to(root) and submodules.keys().isdisjoint(file.parents)]
    found.untracked.extend(_not_ignored(root, [file for file in own if file not in tree and os.path.lexists(file)]))


def _tree(root: Path) -> Iterator[tuple[Path, tuple[str, str]]]:
    """Yield the path of each entry of HEAD, with its mode and its object."""
    for entry in filter(None, _git(str(root), "ls-tree", "-r", "-z", "HEAD").split("\0")):
        fields, _, name = entry.partition("\t")
        mode, _, target = fields.split()
        yield root / name, (mode, target)


def _modified(root: Path, paths: Collection[Path]) -> list[str]:
    """Return the files of HEAD at these paths that differ on disk.

    This uses a new index, because the repository's own hides the files with --skip-worktree or --assume-unchanged, and
    those outside a sparse checkout.
    """
    names = [f":(literal){path.relative_to(root)}" for path in paths]
    status = ("status", "--porcelain", "-z", "--no-renames", "--untracked-files=no", "--ignore-submodules=all")
    with tempfile.TemporaryDirectory() as folder:
        _git(str(root), "read-tree", "HEAD", index=f"{folder}/index")
        entries = _git(str(root), *status, "--", *names, index=f"{folder}/index").split("\0")
    return [str(root / entry[len("XY ") :]) for entry in entries if entry]


def _not_ignored(root: Path, files: Collection[Path]) -> list[str]:
    names = "".join(f"{file}\0" for file in files)
    ignored = _git(str(root), "check-ignore", "--no-index", "--stdin", "-z", stdin=names, codes=(0, 1)) if files else ""
    return sorted(set(map(str, files)) - set(ignored.split("\0")))


def _git(directory: str, *arguments: str, index: str = "", stdin: str = "", codes: Collection[int] = (0,)) -> str:
    ignored = (*_OTHER_REPOSITORY, *_PATHSPEC_MODES)
    environment = {name: value for name, value in os.environ.items() if name not in ignored} | {"LC_ALL": "C"}
    environment |= {"GIT_INDEX_FILE": index} if index else {}
    settings = [word for setting in _PLAIN_INDEX if index for word in ("-c", setting)]
    command = ["git", "--no-optional-locks", *settings, "-C", directory, *arguments]
    try:
        result = commands.run_bytes(command, _TIMEOUT, stdin=os.fsencode(stdin), environment=environment)
    except OSError as error:
        raise GitError(f"git {arguments[0]} failed in {directory}: {error}") from None
    if result.returncode not in codes:
        raise GitError(f"git {arguments[0]} failed in {directory}: {' '.join(os.fsdecode(result.stderr).split())}")
    return os.fsdecode(result.stdout).rstrip("\n")
