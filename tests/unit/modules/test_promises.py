"""Each plugin declares whether it is public or internal. .ci/interface.py checks that no public one becomes internal."""

from __future__ import annotations

import re
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[3]
PLUGINS = {
    (file.parent.name.removesuffix("s"), file.stem): yaml.load(text, yaml.CSafeLoader)
    for kind in ("modules", "lookup", "filter", "inventory", "callback")
    for file in ROOT.glob(f"plugins/{kind}/*.py")
    for text in re.findall(r'(?s)DOCUMENTATION = r?"""(.*?)"""', file.read_text())
}
INTERNAL = {name for name, plugin in PLUGINS.items() if plugin["short_description"].startswith("Internal. ")}


def test_internal_plugins_are_marked_as_internal_in_their_documentation() -> None:
    assert {name for name, plugin in PLUGINS.items() if plugin["description"][0].startswith("Internal to ")} == INTERNAL


def test_each_plugin_has_its_version_and_new_ones_are_internal() -> None:
    assert {name for name, plugin in PLUGINS.items() if "version_added" not in plugin} == set()
    assert {name for name, plugin in PLUGINS.items() if plugin["version_added"] not in ("1.0.0", "1.1.0")} <= INTERNAL


def test_the_manual_lists_public_plugins_with_their_versions() -> None:
    rows = re.findall(r"(?m)^\| `(\w+)` \| (\w+) \| (\S+) \|", (ROOT / "docs/plugins.md").read_text())
    listed = {(kind, name): version for name, kind, version in rows}

    assert len(listed) > 10
    assert listed == {name: PLUGINS[name]["version_added"] for name in listed.keys() - INTERNAL}
