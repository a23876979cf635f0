"""The code of an earlier release, from the history of this repository."""

import subprocess
from pathlib import Path

from testkit.paths import ROOT

LAST_RELEASE = "84bafaca"  # 2.2.0


def unpack(commit: str, directory: Path) -> Path:
    """Write the files of a commit to a new directory, and return that."""
    archive = subprocess.run(["git", "-c", "tar.umask=022", "archive", commit], cwd=ROOT, capture_output=True, check=False)
    assert archive.returncode == 0, (
        f"The commit {commit} cannot be read: {archive.stderr.decode()}In a shallow clone, run `git fetch --unshallow`."
    )
    directory.mkdir(parents=True)
    subprocess.run(["tar", "--extract", "--directory", directory], input=archive.stdout, check=True)
    return directory
