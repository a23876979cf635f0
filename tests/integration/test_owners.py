"""A deployment gives a service's user the files that root has left in its directories, and no other file."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

ROLES = Path(__file__).parents[2] / "roles"
TASKS = [
    "backup/tasks/install.yml",
    "dyndns_server/tasks/prepare.yml",
    "endpoint_failover/tasks/install.yml",
    "team_secrets/tasks/main.yml",
    "user_dns/tasks/configure.yml",
]

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="only root can change owners")


def repair(file: str, directory: Path, *, check: bool) -> str:
    """Run the task's command for one directory and the user `nobody`. The task has changed something if it prints."""
    (task,) = (each for each in yaml.safe_load((ROLES / file).read_text()) if each["name"].startswith("Repair the owner"))
    own = DataLoader().load_from_file(
        str(ROLES / file.split("/", maxsplit=1)[0] / "vars/main.yml"), trusted_as_template=True
    )
    variables = {**own, "backup_directory": "/var/backups/secrets", "ansible_check_mode": check}
    words = Templar(DataLoader(), variables=variables).template(trust_as_template(task["ansible.builtin.command"]["argv"]))
    user = words[words.index("-user") + 1]
    options = [word.replace(user, "nobody") for word in words[1:] if not word.startswith("/")]
    command = [words[0], str(directory), *options]
    return subprocess.run(command, env={"PATH": os.defpath}, capture_output=True, text=True, check=True).stdout


@pytest.mark.parametrize("file", TASKS)
def test_owners_are_repaired_once_and_links_are_not_followed(file: str, tmp_path: Path) -> None:
    state, foreign = tmp_path / "state", tmp_path / "foreign"
    for directory in (state, foreign):
        directory.mkdir()
    for path in (state / "lock", foreign / "one", foreign / "two"):
        path.touch()
    (state / "link").symlink_to(foreign)
    (state / "hard").hardlink_to(foreign / "two")

    assert (str(state / "lock") in repair(file, state, check=True), (state / "lock").owner()) == (True, "root")
    assert [bool(repair(file, state, check=False)) for _ in range(2)] == [True, False]
    assert (state / "lock").owner() == "nobody"
    assert {path.owner() for path in (foreign, *foreign.iterdir())} == {"root"}
