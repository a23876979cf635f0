"""The subprocess helper used by the programs on hosts: input, environment, timeouts and child processes."""

import os
import select
import subprocess

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import commands


def test_a_failure_and_output_that_is_not_utf8_are_returned():
    result = commands.run(["sh", "-c", r"cat; printf '\377' >&2; exit 3"], 60, stdin="ž")
    assert (result.returncode, result.stdout, result.stderr) == (3, "ž", "\ufffd")


def test_stdin_is_empty_unless_a_file_is_given(tmp_path):
    (tmp_path / "input").write_bytes(b"\xff\r\n")
    with (tmp_path / "input").open("rb") as file:
        assert commands.run_bytes(["cat"], 60, stdin=file.fileno()).stdout == b"\xff\r\n"
    assert commands.run(["cat"], 60).stdout == ""


def test_a_command_gets_only_the_given_variables(monkeypatch):
    monkeypatch.setenv("OURS", "ours")
    script = 'echo "$OURS$GIVEN"; pwd >&2'
    assert commands.run(["sh", "-c", script], 60, environment={"GIVEN": "a"}, directory="/", merged=True).stdout == "a\n/\n"


def test_a_timeout_error_does_not_contain_the_arguments():
    with pytest.raises(TimeoutError, match=r"^sleep did not finish within 0.05 s$"):
        commands.run(["sleep", "600"], 0.05)


@pytest.mark.parametrize("cause", [subprocess.TimeoutExpired("sh", 1), SystemExit()])
def test_child_processes_are_killed_when_a_command_is_interrupted(cause, monkeypatch):
    pipes = []

    def interrupted(process, *_):
        process.stdout.readline()
        pipes.append(os.dup(process.stdout.fileno()))
        raise cause

    monkeypatch.setattr(subprocess.Popen, "communicate", interrupted)
    with pytest.raises((TimeoutError, SystemExit)):
        commands.run(["sh", "-c", "sleep 120 & echo started"], 60)
    assert select.select(pipes, [], [], 60)[0], "the child still has the pipe"
    os.close(pipes[0])
