"""Nodes have Debian's python3, but not the packages of the controller."""

import subprocess
import sys

from testkit.paths import ROOT

ON_NODES = sorted(
    path.stem
    for path in (ROOT / "plugins/modules").glob("*.py")
    if "AnsibleModule(" in path.read_text() and "Runs on the controller" not in path.read_text()
)
BARE = """
import sys
class Refuse:
    def find_spec(self, name, path=None, target=None):
        if name.partition(".")[0] in ("hvac", "requests", "dns", "jinja2", "yaml"):
            raise ModuleNotFoundError(f"{name} is not on a node")
sys.meta_path.insert(0, Refuse())
sys.path.insert(0, sys.argv[1])
for module in sys.argv[2:]:
    __import__(f"ansible_collections.egi.secrets.plugins.modules.{module}")
"""


def test_modules_for_nodes_need_only_the_standard_library() -> None:
    result = subprocess.run(
        [sys.executable, "-c", BARE, ROOT / "collections", *ON_NODES], env={"PYTHONPATH": ":".join(sys.path)},
        capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert result.returncode == 0, result.stderr[-2000:]
