"""The release of OpenBao that the tests use, and the differences between releases that tests must know."""

import os
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

import yaml

from testkit.paths import ROOT

TESTED: str = yaml.safe_load((ROOT / "inventories/lab/group_vars/all/main.yml").read_text())["lab_tested_version"]
LAB_VERSION = os.environ.get("LAB_VERSION") or TESTED  # the release on the lab's hosts


@dataclass(frozen=True)
class Bug:
    """A bug of the server. `fixed_in` has the first release without it, for each minor version that got the fix."""

    fixed_in: list[tuple[int, int, int]]

    def affects(self, version: str) -> bool:
        """Return whether a release, such as 2.7.2, has the bug."""
        release = tuple(int(each) for each in re.findall(r"\d+", version)[:3])
        return release < next((fix for fix in self.fixed_in if fix[:2] == release[:2]), max(self.fixed_in))


# CVE-2026-147655: a standby forwards requests to the endpoints that its listener disables. With the fix, the listener
# itself answers them with HTTP 405, also on a sealed node.
OPEN_STANDBYS = Bug(fixed_in=[(2, 6, 6), (2, 7, 3)])
# CVE-2026-147656: subjects that differ only in case are one user. With the fix, an option of the auth method decides.
CASE_INSENSITIVE_ALIASES = Bug(fixed_in=[(2, 6, 6), (2, 7, 3)])
# The token of an approved request can be unwrapped again until it expires.
REUSABLE_APPROVALS = Bug(fixed_in=[(2, 7, 3)])
# GHSA-6746-jjxj-w8mv: paths and parameters are used as they were sent. With the fix, `a//b` and `a/b/` mean `a/b`.
LITERAL_PATHS = Bug(fixed_in=[(2, 7, 4)])


def version_of(binary: Path) -> str:
    """Return the version that a binary reports, or "" if it is not OpenBao."""
    output = subprocess.run([binary, "version"], capture_output=True, text=True, timeout=60, check=False).stdout
    found = re.match(r"OpenBao v([\w.-]+)", output)
    return found[1] if found else ""
