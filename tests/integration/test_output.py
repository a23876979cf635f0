"""The callback `brief`, in real runs."""

import json
import os
import pty
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

import pytest

from tests.integration.plugins import REPOSITORY

COMMAND = [Path(sys.executable).with_name("ansible-playbook"), "-i", "one,two,", "-c", "local"]
ENVIRONMENT = {**os.environ, "ANSIBLE_CONFIG": str(REPOSITORY / "ansible.cfg"), "ANSIBLE_NOCOLOR": "1", "TERM": "xterm"}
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


def playbook(folder: Path, tasks) -> Path:
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    return folder / "play.yml"


def run(*arguments):
    return subprocess.run([*COMMAND, *arguments], env=ENVIRONMENT, capture_output=True, text=True, check=False)


def test_only_changes_messages_and_problems_are_printed(tmp_path):
    result = run(playbook(tmp_path, TASKS))
    text, _, recap = result.stdout.partition("\nPLAY RECAP")
    lines = [line for line in text.splitlines() if not line.startswith(("... ", "censored: "))]
    failure = ["FAILED: Fail [one, two]", "non-zero return code", "the reason"]
    assert lines == ["changed: Change something [one, two]", "first", "second", "third", *failure]
    assert "missing-file" in result.stderr
    assert (result.returncode, recap.count("failed=1")) == (2, 2)


@pytest.mark.long
def test_verbose_output_equals_that_of_the_default_callback(tmp_path):
    command = [*COMMAND, "--limit", "one", "-v", playbook(tmp_path, TASKS)]
    brief, default = (
        subprocess.run(command, env=ENVIRONMENT | more, capture_output=True, text=True, check=False).stdout
        for more in ({}, {"ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.default"})
    )
    assert "TASK [Look]" in brief
    assert brief == default


@pytest.mark.long
def test_an_operation_lists_its_changes_only_on_request(tmp_path):
    operation = playbook(tmp_path / "playbooks/operate", [CHANGE])
    assert ["changed: " in run(operation, *more).stdout for more in ([], ["--check"], ["--diff"])] == [False, True, True]


@pytest.mark.long
def test_a_terminal_shows_the_current_task_in_one_line(tmp_path):
    reader, terminal = pty.openpty()
    tasks = [TASKS[0], {"name": "Report", "egi.secrets.show": {"msg": "done"}, "run_once": True}]
    with subprocess.Popen([*COMMAND, playbook(tmp_path, tasks)], env=ENVIRONMENT, stdout=terminal):
        os.close(terminal)
        printed = b""
        with suppress(OSError):  # raised when the terminal is closed
            while chunk := os.read(reader, 4096):
                printed += chunk
    first = printed.decode().partition("\r\n")[0]
    assert [part.strip() for part in first.split("\033[K") if part.strip()] == ["... Look", "... Report", "done"]
