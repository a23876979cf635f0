"""Tests that a deployment changes the owner of root's files in a service's directories, and of no other files."""

import os
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from testkit.paths import ROOT

TASKS = ROOT / "roles/host_program/tasks/repair-owner.yml"

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="only root can change owners")


def repair(directory: Path, *, check: bool) -> str:
    """Run the task's command for one directory and the user `nobody`. The task has changed something if it prints."""
    (task,) = yaml.safe_load(TASKS.read_text())
    program = {"__host_program_spec": {"owned": [str(directory)]}, "__host_program_owner": "nobody"}
    variables = {**program, "ansible_check_mode": check}
    words = Templar(DataLoader(), variables=variables).template(trust_as_template(task["ansible.builtin.command"]["argv"]))
    return subprocess.run(words, env={"PATH": os.defpath}, capture_output=True, text=True, check=True).stdout


def test_file_ownership_is_repaired_once_without_following_symlinks(tmp_path: Path) -> None:
    state, foreign = tmp_path / "state", tmp_path / "foreign"
    for directory in (state, foreign):
        directory.mkdir()
    for path in (state / "lock", foreign / "one", foreign / "two"):
        path.touch()
    (state / "link").symlink_to(foreign)
    (state / "hard").hardlink_to(foreign / "two")

    assert (str(state / "lock") in repair(state, check=True), (state / "lock").owner()) == (True, "root")
    assert [bool(repair(state, check=False)) for _ in range(2)] == [True, False]
    assert (state / "lock").owner() == "nobody"
    assert {path.owner() for path in (foreign, *foreign.iterdir())} == {"root"}
