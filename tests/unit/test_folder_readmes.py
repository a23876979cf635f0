"""The READMEs of three large folders list exactly what the folders contain. Sphinx does not read these pages."""

import re

import pytest

from testkit.paths import ROOT


def listed(folder, column):
    """Return the names in one column of the README's tables."""
    rows = [line.split("|")[1:] for line in (ROOT / folder / "README.md").read_text().splitlines() if line.startswith("|")]
    return sorted(name for row in rows for name in re.findall(r"`(.+?)`", row[column]))


def test_each_playbook_is_listed():
    playbooks = [file.stem for file in ROOT.glob("playbooks/operate/*.yml")]

    assert listed("playbooks/operate", 1) == sorted(playbooks)


def test_each_action_and_module_is_listed_as_running_on_the_controller_or_on_a_host():
    on_a_host = {file.stem for file in ROOT.glob("plugins/modules/*.py") if "\ndef main(" in file.read_text()}
    actions = {file.stem for file in ROOT.glob("plugins/action/[a-z]*.py")}

    assert (listed("plugins", 1), listed("plugins", 2)) == (sorted(actions - on_a_host), sorted(on_a_host))


def test_each_scenario_is_listed():
    assert listed("molecule", 0) == sorted(file.parent.name for file in ROOT.glob("molecule/*/molecule.yml"))


@pytest.mark.parametrize("folder", ["playbooks/operate", "plugins", "molecule"])
def test_the_links_lead_to_files(folder):
    links = re.findall(r"\]\(([^)#]+)", (ROOT / folder / "README.md").read_text())

    assert links
    assert [link for link in links if not (ROOT / folder / link).exists()] == []


def test_each_role_has_main_tasks():
    """Ansible runs a role without tasks/main.yml, and reports success."""
    assert [role.name for role in (ROOT / "roles").iterdir() if not (role / "tasks/main.yml").is_file()] == []
