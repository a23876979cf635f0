"""Every playbook has the frame that roles/reachability/README.md describes."""

import pytest
import yaml

from testkit.paths import ROOT

FOLDERS = ("deploy", "migrate", "operate")
FILES = [ROOT / "playbooks/site.yml", *(file for name in FOLDERS for file in sorted(ROOT.glob(f"playbooks/{name}/*.yml")))]
pytestmark = pytest.mark.parametrize("playbook", FILES, ids=lambda file: f"{file.parent.name}.{file.stem}")


def tasks_of(playbook):
    """Yield the tasks of a playbook, each with the tasks in `always` of the blocks around it."""
    for play in yaml.load(playbook.read_text(), yaml.CSafeLoader):
        if file := play.get("ansible.builtin.import_playbook"):
            yield from tasks_of(playbook.parent / file)
        for section in ("pre_tasks", "roles", "tasks", "post_tasks"):
            yield from flattened(play.get(section, ()), [])


def flattened(tasks, always):
    for task in tasks:
        if "block" in task:
            yield from flattened([*task["block"], *task.get("rescue", ())], [*always, *task.get("always", ())])
            yield from flattened(task.get("always", ()), always)
        else:
            yield task, always


def calls(task, name):
    role = task.get("ansible.builtin.import_role") or task.get("ansible.builtin.include_role") or {}
    return (role.get("name"), role.get("tasks_from")) == ("vault_cluster", name)


def test_a_playbook_checks_its_input_before_it_takes_the_lock(playbook):
    found = [task for task, _ in tasks_of(playbook) if "egi.secrets.check_input" in task or calls(task, "lock")]

    assert "egi.secrets.check_input" in found[0]


def test_a_playbook_releases_the_lock_after_a_failure_too(playbook):
    for task, always in tasks_of(playbook):
        assert not calls(task, "lock") or any(calls(cleanup, "unlock") for cleanup in always), task


def test_a_run_ends_once_for_all_hosts_and_without_the_lock(playbook):
    for task, always in tasks_of(playbook):
        if "egi.secrets.end_run" in task and not (task["egi.secrets.end_run"] or {}).get("preview"):
            assert (task.get("run_once"), [cleanup for cleanup in always if calls(cleanup, "unlock")]) == (True, []), task
