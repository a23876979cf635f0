"""ansible-doc can show every filter. galaxy-importer makes the same two calls, and logs an error if one fails."""

import json
import os
import subprocess
import sys
from importlib import import_module
from pathlib import Path
from typing import Any

from testkit.paths import ROOT

FILTERS = "ansible_collections.egi.secrets.plugins.filter"


def ansible_doc(*arguments: str) -> dict[str, Any]:
    result = subprocess.run(
        [str(Path(sys.executable).with_name("ansible-doc")), "--type", "filter", "--json", *arguments],
        cwd=ROOT,
        env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")},
        capture_output=True,
        text=True,
        check=True,
    )
    found: dict[str, Any] = json.loads(result.stdout)
    return found


def test_each_filter_is_documented_and_only_the_public_one_is_not_marked_as_internal() -> None:
    listed = ansible_doc("--list", "egi.secrets")

    unmarked = [name for name, summary in listed.items() if not summary.startswith("Internal. ")]
    assert unmarked == ["egi.secrets.web_redirect_uris"], "a file in plugins/filter needs DOCUMENTATION, as in values.py"
    shown = ansible_doc(*listed)
    assert shown.keys() == listed.keys()
    assert "_input" in shown["egi.secrets.web_redirect_uris"]["doc"]["options"]


def test_each_filter_has_the_name_of_its_function() -> None:
    modules = (import_module(f"{FILTERS}.{file.stem}") for file in ROOT.glob("plugins/filter/*.py"))
    filters = {name: function for module in modules for name, function in module.FilterModule().filters().items()}

    assert {name: function.__name__ for name, function in filters.items() if function.__name__ != name} == {}
