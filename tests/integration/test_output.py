"""The callback `brief`, in real runs."""

import os
import pty
import subprocess
from contextlib import suppress

import pytest

from testkit.local.playbooks.brief_output import (
    CHANGE,
    COMMAND,
    ENVIRONMENT,
    TASKS,
    ansible_playbook,
    assert_brief_output,
    write_playbook,
)


def test_only_changes_messages_and_problems_are_printed(tmp_path):
    assert_brief_output(tmp_path)


@pytest.mark.long
def test_verbose_output_equals_that_of_the_default_callback(tmp_path):
    command = [*COMMAND, "--limit", "one", "-v", write_playbook(tmp_path, TASKS)]
    brief, default = (
        subprocess.run(command, env=ENVIRONMENT | more, capture_output=True, text=True, check=False).stdout
        for more in ({}, {"ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.default"})
    )
    assert "TASK [Look]" in brief
    assert brief == default


@pytest.mark.long
def test_an_operation_lists_its_changes_only_on_request(tmp_path):
    operation = write_playbook(tmp_path / "playbooks/operate", [CHANGE])
    assert ["changed: " in ansible_playbook(operation, *more).stdout for more in ([], ["--check"], ["--diff"])] == [
        False,
        True,
        True,
    ]


@pytest.mark.long
def test_a_terminal_shows_the_current_task_in_one_line(tmp_path):
    reader, terminal = pty.openpty()
    tasks = [TASKS[0], {"name": "Report", "egi.secrets.show": {"msg": "done"}, "run_once": True}]
    with subprocess.Popen([*COMMAND, write_playbook(tmp_path, tasks)], env=ENVIRONMENT, stdout=terminal):
        os.close(terminal)
        printed = b""
        with suppress(OSError):  # raised when the terminal is closed
            while chunk := os.read(reader, 4096):
                printed += chunk
    first = printed.decode().partition("\r\n")[0]
    assert [part.strip() for part in first.split("\033[K") if part.strip()] == ["... Look", "... Report", "done"]
