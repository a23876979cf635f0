"""Each role has a README, whose links also work in the installed collection."""

import re
from fnmatch import fnmatch

import pytest
import yaml

from testkit.paths import ROOT

NOT_INSTALLED = yaml.safe_load((ROOT / "galaxy.yml").read_text())["build_ignore"]

pytestmark = pytest.mark.parametrize("role", sorted(tasks.parent.name for tasks in ROOT.glob("roles/*/tasks")))


def test_readme_names_a_playbook_and_the_variables_or_is_internal(role):
    text = (ROOT / "roles" / role / "README.md").read_text()

    assert text.startswith(f"# {role}\n")
    assert "Internal:" in text or ("`egi.secrets." in text and f"docs/variables.md#{role})" in text)


def test_readme_links_lead_to_installed_files(role):
    readme = ROOT / "roles" / role / "README.md"
    for link, anchor in [("README.md", ""), *re.findall(r"\]\((?!https:)([^)#]+)#?([^)]*)\)", readme.read_text())]:
        path = (readme.parent / link).resolve(strict=True).relative_to(ROOT)

        assert not any(fnmatch(str(each), pattern) for each in (path, *path.parents) for pattern in NOT_INSTALLED), link
        if anchor:
            headings = re.findall(r"(?m)^#+ (.+)", (ROOT / path).read_text())
            assert anchor in {re.sub(r"[^\w -]", "", heading).lower().replace(" ", "-") for heading in headings}, link
