"""The pinned Python packages can be installed from PyPI, and Dependabot reports their new releases."""

import re
from pathlib import Path

import pytest
import yaml

from testkit.paths import ROOT

PINNED = sorted(
    file.relative_to(ROOT)
    for folder in (".", ".ci", ".config", "demo", "playbooks/**", "roles/**")
    for file in ROOT.glob(f"{folder}/requirements*.txt")
    if not file.is_symlink()
)
POST_RELEASES_ON_PYPI = {"outcome==1.3.0.post0"}


@pytest.mark.parametrize("file", PINNED, ids=str)
def test_no_pin_is_a_rebuild_by_a_mirror(file):
    found = set(re.findall(r"(?m)^\S+==\S+(?:\.post|\+)\S+", (ROOT / file).read_text()))
    assert found <= POST_RELEASES_ON_PYPI, "If pypi.org does not have this version, exclude it in .ci/constraints.txt."


def test_dependabot_covers_all_pinned_packages():
    updates = yaml.safe_load((ROOT / ".github/dependabot.yml").read_text())["updates"]
    covered = {Path(folder) for each in updates if each["package-ecosystem"] == "pip" for folder in each["directories"]}
    assert covered == {"/" / file.parent for file in PINNED}


def test_dependabot_does_not_resolve_pins_with_the_python_of_the_client():
    """For Dependabot, `requires-python` of a pyproject.toml in the same directory overrides .python-version."""
    assert [file for file in PINNED if (ROOT / file).with_name("pyproject.toml").exists()] == []


@pytest.mark.parametrize("folder", sorted({file.parent for file in PINNED if file.parts[0] == "roles"}), ids=str)
def test_dependabot_resolves_the_pins_of_hosts_with_their_python(folder):
    """Otherwise it takes the controller's Python, which nsupdate refuses."""
    (version,) = re.findall(r"--python-version (\S+) --output-file requirements.txt", (ROOT / "Makefile").read_text())

    assert (ROOT / folder / ".python-version").read_text() == f"{version}\n"
