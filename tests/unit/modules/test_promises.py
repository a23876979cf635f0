"""The plugins in the manual are documented and not internal. An internal action has no documentation file."""

import re

import yaml

from testkit.paths import ROOT

PLUGINS = {
    (file.parent.name.removesuffix("s"), file.stem): yaml.load(text, yaml.CSafeLoader)
    for kind in ("modules", "lookup", "filter", "inventory", "callback")
    for file in ROOT.glob(f"plugins/{kind}/*.py")
    for text in re.findall(r'(?s)DOCUMENTATION = r?"""(.*?)"""', file.read_text())
}
INTERNAL = {name for name, plugin in PLUGINS.items() if plugin["short_description"].startswith("Internal. ")}


def test_internal_plugins_are_marked_as_internal_in_their_documentation() -> None:
    assert {name for name, plugin in PLUGINS.items() if plugin["description"][0].startswith("Internal to ")} == INTERNAL


def test_the_plugins_in_the_manual_exist_and_are_not_internal() -> None:
    rows = re.findall(r"(?m)^\| `(\w+)` \| (\w+) \|", (ROOT / "docs/plugins.md").read_text())

    assert len(rows) > 10
    assert {(kind, name) for name, kind in rows} <= PLUGINS.keys() - INTERNAL


def test_only_the_actions_in_the_manual_have_a_documentation_file() -> None:
    named = re.findall(r"(?m)^\| `(\w+)` \| module \|", (ROOT / "docs/plugins.md").read_text())

    assert {file.stem for file in ROOT.glob("plugins/modules/*.py") if "\ndef main(" not in file.read_text()} == set(named)
