"""The file deploy.yml of a role checks nothing, so each playbook that calls it must have run the role's preflight."""

import pytest
import yaml

from testkit.paths import ROOT

PLAYBOOKS = [ROOT / "playbooks/site.yml", *sorted(ROOT.glob("playbooks/deploy/*.yml"))]
INPUT_CHECK = ("check_input", "")
END = ("end_run", "")


def steps(items, folder):
    """Yield the input checks, and the roles with their task files, in the order in which plays call them."""
    for item in items:
        if file := item.get("ansible.builtin.import_playbook"):
            yield from steps_of(folder / file)
        if "egi.secrets.check_input" in item:
            yield INPUT_CHECK
        if "egi.secrets.end_run" in item:
            yield END
        if role := item.get("ansible.builtin.import_role") or item.get("ansible.builtin.include_role"):
            yield role["name"], role.get("tasks_from", "main")
        for key in ("pre_tasks", "tasks", "block", "post_tasks"):
            yield from steps(item.get(key, ()), folder)


def steps_of(playbook):
    return list(steps(yaml.load(playbook.read_text(), yaml.CSafeLoader), playbook.parent))


@pytest.mark.parametrize("playbook", PLAYBOOKS, ids=lambda file: file.stem)
def test_a_deployment_checks_once_before_it_changes_anything_and_reports_at_its_end(playbook):
    found = steps_of(playbook)

    assert (found[0], found.count(INPUT_CHECK), found[-1]) == (INPUT_CHECK, 1, END)
    for position, (role, file) in enumerate(found):
        if file == "deploy" or (role, file) == ("vault_server", "main"):
            assert found[:position].count((role, "preflight")) == 1, role
