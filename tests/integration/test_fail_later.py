"""A recorded problem fails the run at the end of the playbook, after all other steps."""

import json
import os
import subprocess

import pytest


def step(name, **variables):
    return {"import_role": {"name": "egi.secrets.reachability", "tasks_from": name}, "vars": variables}


@pytest.mark.parametrize(
    ("problems", "options", "code"),
    [(["No copy on {{ inventory_hostname }}.", "Shared."], [], 2), (["Shared."], ["--check"], 0), ([], [], 0)],
    ids=["a problem", "check mode", "no problem"],
)
def test_a_recorded_problem_fails_the_run_after_later_plays(tmp_path, problems, options, code):
    plays = {
        "a,b": [step("fail-later", __reachability_problems=problems), step("fail-later", __reachability_problems=[])],
        "c": [{"debug": {"msg": "The later step ran."}}, step("report")],
    }
    playbook, inventory = tmp_path / "play.yml", tmp_path / "hosts.yml"
    inventory.write_text("all: {hosts: {a: , b: , c: }}")
    playbook.write_text(json.dumps([{"hosts": key, "gather_facts": False, "tasks": each} for key, each in plays.items()]))

    result = subprocess.run(
        ["ansible-playbook", "-i", inventory, "-c", "local", playbook, *options],
        env=os.environ | {"ANSIBLE_STDOUT_CALLBACK": "egi.secrets.brief"},
        capture_output=True,
        text=True,
        check=False,
    )

    _, ran, end = result.stdout.partition("The later step ran.")
    assert (result.returncode, bool(ran), end.count("Shared.")) == (code, True, len(problems[:1])), result
    assert ("No copy on a.\n" in end and "No copy on b.\n" in end) == bool(code)
