"""Each playbook declares what it does while a host is down. Its tasks must agree with that."""

import re

import pytest
import yaml

from testkit.paths import ROOT

FILES = [ROOT / "playbooks/site.yml", *ROOT.glob("playbooks/*/*.yml")]
PLAYBOOKS = {
    f"{file.parent.name}.{file.stem}".removeprefix("operate.").removeprefix("playbooks."): file
    for file in FILES
    if file.parent.name != "lab"
}
BEHAVIOURS = ("Continues", "Refuses", "Reports", "Not affected")
IMPORTS = [f"ansible.builtin.{name}" for name in ("import_playbook", "import_tasks", "include_tasks")]
# Playbooks validate their input with these modules, which run on the controller.
INPUT_CHECKS = {
    "egi.secrets.applied_inventory",
    *(f"ansible.builtin.{name}" for name in ("assert", "fail", "set_fact")),
    *(f"egi.secrets.{name}" for name in ("check_input", "person", "requirements", "show", "tls_files", "validate")),
}


def declared(file):
    found = re.search(rf"(?m)^# Host down +({'|'.join(BEHAVIOURS)})", file.read_text())
    assert found, f"{file.name} needs the comment `# Host down`, followed by one of: {', '.join(BEHAVIOURS)}"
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


def tasks_in_order(items, folder):
    """Yield the tasks of plays, with those that they import. An import of the role reachability stays one task."""
    for item in items:
        role = item.get("ansible.builtin.import_role")
        if role and role["name"] != "reachability":
            tasks = ROOT / f"roles/{role['name']}/tasks"
            yield from tasks_in_order(load(tasks / f"{role.get('tasks_from', 'main')}.yml"), tasks)
        elif (file := next(filter(None, map(item.get, IMPORTS)), None)) and "{" not in str(file):  # only a plain file name
            yield from tasks_in_order(load(folder / file), (folder / file).parent)
        elif "hosts" in item or "block" in item:
            roles = [{"ansible.builtin.import_role": {"name": each["role"]}} for each in item.get("roles", ())]
            for tasks in (item.get("pre_tasks"), roles, item.get("tasks"), item.get("block"), item.get("post_tasks")):
                yield from tasks_in_order(tasks or (), folder)
        else:
            yield item


def load(file):
    return yaml.load(file.read_text(), yaml.CSafeLoader)


@pytest.mark.parametrize("name", sorted(PLAYBOOKS))
def test_a_playbook_implements_its_declared_host_down_behaviour(name):
    tasks = list(tasks_in_order(load(PLAYBOOKS[name]), PLAYBOOKS[name].parent))
    refuses = any("hosts.reachable" in task.get("egi.secrets.validate", {}).get("what", ()) for task in tasks)

    assert refuses == (declared(PLAYBOOKS[name]) == "Refuses")
    assert declared(PLAYBOOKS[name]) != "Continues" or any("egi.secrets.end_run" in task for task in tasks)


@pytest.mark.parametrize("name", sorted(name for name, file in PLAYBOOKS.items() if declared(file) == "Continues"))
def test_a_playbook_that_continues_finds_the_hosts_that_are_down_before_it_does_any_work(name):
    tasks = tasks_in_order(load(PLAYBOOKS[name]), PLAYBOOKS[name].parent)

    first = next(task for task in tasks if not task.keys() & INPUT_CHECKS)

    assert list(imported_steps([first])) in (["main"], ["find"], ["check-host"]), first
