"""Lists and copies the files of this project, in a clone or in a source archive."""

import os
import shutil
import subprocess
import tempfile

from testkit.paths import ROOT


def _git(place, *arguments):
    # In a git hook, GIT_DIR and GIT_INDEX_FILE name the developer's repository.
    environment = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
    return subprocess.check_output(["git", *arguments], cwd=place, env=environment, text=True)


def _names(*patterns):
    listing = ["ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", *patterns]
    if (ROOT / ".git").exists():
        found = _git(ROOT, *listing)
    else:
        with tempfile.TemporaryDirectory() as empty:  # git reads .gitignore only if it has a repository
            _git(empty, "init", "--quiet", "--bare")
            found = _git(ROOT, "--git-dir", empty, "--work-tree", ROOT, *listing)
    return sorted({name for name in found.split("\0") if name and os.path.lexists(ROOT / name)})


def project_files(*patterns):
    """Return the files that match git's path patterns, such as `*.md` or `roles`, except those that git ignores."""
    return [ROOT / name for name in _names(*patterns) if (ROOT / name).is_file()]


def copy_project(place):
    """Copy the project as it is now, without its history."""
    for name in _names():
        (place / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, place / name, follow_symlinks=False)


def commit_project(place):
    """Create a repository whose only commit is the project as it is now."""
    copy_project(place)
    _git(place, "init", "--quiet")
    _git(place, "add", "--all")
    identity = ("-c", "user.name=test", "-c", "user.email=test@lab.test", "-c", "commit.gpgsign=false")
    _git(place, *identity, "commit", "--quiet", "--no-verify", "--message", "The project")
