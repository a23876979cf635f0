#!/usr/bin/env python3
"""Generate docs/access.md from files/access-matrix.yml. With --check, only verify that it is up to date."""

import argparse
import sys
from pathlib import Path

from testkit.access_matrix import read_matrix

ROOT = Path(__file__).resolve().parent.parent
PAGE = ROOT / "docs/access.md"
INTRODUCTION = ROOT / "docs/access.intro.md"  # hand-written
TABLE = ROOT / "files/access-matrix.yml"
TEAMS = ROOT / "files/teams/access-matrix.yml"
TEAMS_INTRODUCTION = """
## Teams

The following personas and paths exist only if the inventory declares a [team](teams.md). The personas above have no
permissions on these paths. The personas below have no permissions on the paths above, except that team members and jobs
have the same permissions as a locker.

"""
ENGINES = ROOT / "files/engines-access-matrix.yml"
ENGINES_INTRODUCTION = """
## Objects in your own mounts

These permissions exist only for mounts and auth methods with [the key `objects`](engines.md). Every declared `pki` mount
has those for listing and revoking certificates, and for the revocation list. The paths are those of the examples on that
page. No other persona has a permission on them.

"""


def page() -> str:
    """Return the page: each matrix after its introduction."""
    parts = {TABLE: INTRODUCTION.read_text() + "\n", TEAMS: TEAMS_INTRODUCTION, ENGINES: ENGINES_INTRODUCTION}
    return "".join(introduction + read_matrix(table).page() for table, introduction in parts.items())


def main() -> int:
    """Write the page. With --check, write nothing, and return 1 if the page is out of date."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="write nothing, and fail where the page is not fresh")
    if not parser.parse_args().check:
        PAGE.write_text(page())
        return 0
    if PAGE.exists() and PAGE.read_text() == page():
        return 0
    print(f"{PAGE.relative_to(ROOT)} is not what {TABLE.relative_to(ROOT)} says: run `make docs`.", file=sys.stderr)
    return 1


if __name__ == "__main__":
    sys.exit(main())
