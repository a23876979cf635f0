"""The functions and classes of the script team-secrets."""

import runpy
from types import SimpleNamespace

from testkit.paths import ROOT

FILE = ROOT / "files/teams/team-secrets"
program = SimpleNamespace(**runpy.run_path(str(FILE)))
