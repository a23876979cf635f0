"""Each playbook declares what it does while a host is down. Its tasks and the runbook must agree with that."""

import re
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[2]
FILES = [ROOT / "playbooks/site.yml", *ROOT.glob("playbooks/*/*.yml")]
PLAYBOOKS = {
    f"{file.parent.name}.{file.stem}".removeprefix("operate.").removeprefix("playbooks."): file
    for file in FILES
    if not file.is_symlink() and file.parent.name != "lab"
}
# Behaviour → the task file of the role reachability that implements it.
STEPS = {"Continues": "report", "Refuses": "require", "Reports": None, "Not affected": None}


def declared(file):
    found = re.search(rf"(?m)^# Host down +({'|'.join(STEPS)})", file.read_text())
    assert found, f"{file.name} needs the comment `# Host down`, followed by one of: {', '.join(STEPS)}"
    return found[1]


def imported_steps(items):
    """Yield the task files of the role reachability that plays or tasks import, also through other roles."""
    for item in items:
        for key in ("pre_tasks", "tasks", "post_tasks", "block"):
            yield from imported_steps(item.get(key, ()))
        if role := item.get("ansible.builtin.import_role"):
            name = role.get("tasks_from", "main")
            if role["name"] == "reachability":
                yield name
            else:
                yield from imported_steps(load(ROOT / f"roles/{role['name']}/tasks/{name}.yml"))


def load(file):
    return yaml.load(file.read_text(), yaml.CSafeLoader)


@pytest.mark.parametrize("name", sorted(PLAYBOOKS))
def test_a_playbook_implements_its_declared_host_down_behaviour(name):
    steps = set(imported_steps(load(PLAYBOOKS[name])))

    assert steps & {"report", "require"} == {STEPS[declared(PLAYBOOKS[name])]} - {None}


def test_the_runbook_lists_the_behaviour_of_each_playbook():
    rows = re.findall(r"(?m)^\| ([\w ]+) \| (`.*?) \|", (ROOT / "docs/runbooks/site-down.md").read_text())
    listed = {name: behaviour for behaviour, cell in rows for name in re.findall(r"`(.+?)`", cell)}

    assert listed == {name: declared(file) for name, file in PLAYBOOKS.items()}
