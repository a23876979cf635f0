"""A failing example for each health check.

Each file defines CASES, which maps the name of a check to the differences from a healthy node.

`service.parts` describes most keys. `node` is the affected node if that is not the active one.
`series` has what only Prometheus sees: a series → its values, one each minute.
"""

from importlib import import_module
from pathlib import Path

from testkit.unit.simulated_nodes import FIRST

CASES = {
    name: case
    for file in sorted(Path(__file__).parent.glob("[a-z]*.py"))
    for name, case in import_module(f"{__name__}.{file.stem}").CASES.items()
}


def on_node(name):
    """Return the affected node of a check's example, and its differences from a healthy node."""
    return CASES[name].get("node", FIRST), {key: each for key, each in CASES[name].items() if key not in ("node", "series")}
