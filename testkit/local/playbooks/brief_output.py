"""Runs playbooks with the callback `brief`."""

import json
import os
import subprocess
import sys
from pathlib import Path

from testkit.paths import ROOT

COMMAND = [Path(sys.executable).with_name("ansible-playbook"), "-i", "one,two,", "-c", "local"]
ENVIRONMENT = {**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_NOCOLOR": "1", "TERM": "xterm"}
ENVIRONMENT["ANSIBLE_INVENTORY_ENABLED"] = "host_list"
CHANGE = {"name": "Change something", "ansible.builtin.set_fact": {"a": 1}, "changed_when": True}
TASKS = [
    {"name": "Look", "ansible.builtin.set_fact": {"a": 1}},
    CHANGE,
    {"name": "Tell", "ansible.builtin.debug": {"msg": ["first", "second"]}},
    {"name": "Tell some", "ansible.builtin.debug": {"msg": "{{ item }}"}, "loop": ["third", ""], "when": "item != ''"},
    {"name": "Hide each", "ansible.builtin.debug": {"msg": "{{ item }}"}, "loop": ["the secret"], "no_log": True},
    {"name": "Hide", "ansible.builtin.debug": {"msg": "the secret"}, "no_log": True},
    {"name": "Warn", "ansible.builtin.set_fact": {"a": "{{ lookup('file', 'missing-file', errors='warn') }}"}},
    {"name": "Expect", "ansible.builtin.fail": {"msg": "expected"}, "loop": [1], "ignore_errors": True},
    {"name": "Fail", "ansible.builtin.raw": "echo the reason; exit {{ item }}", "loop": [0, 3]},
]


def write_playbook(folder: Path, tasks) -> Path:
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    return folder / "play.yml"


def ansible_playbook(*arguments):
    return subprocess.run([*COMMAND, *arguments], env=ENVIRONMENT, capture_output=True, text=True, check=False)


def assert_brief_output(folder):
    """Run TASKS, and assert that only changes, messages and problems are printed."""
    result = ansible_playbook(write_playbook(folder, TASKS))
    text, _, recap = result.stdout.partition("\nPLAY RECAP")
    lines = [line for line in text.splitlines() if not line.startswith(("... ", "censored: "))]
    failure = ["FAILED: Fail [one, two]", "non-zero return code", "the reason"]
    assert lines == ["changed: Change something [one, two]", "first", "second", "third"]
    assert recap.splitlines()[-len(failure) :] == failure
    assert "missing-file" in result.stderr
    assert (result.returncode, recap.count("failed=1")) == (2, 2)
