"""What a playbook says about the backup that it has asked for. Stand-ins for the hosts' commands print their reports."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

ROOT = Path(__file__).resolve().parents[3]
NO_SSH = {"ansible_connection": "ssh", "ansible_ssh_executable": "{{ inventory_dir }}/ssh", "ansible_ssh_retries": 0}
NO_SUDO = {"ansible_become": True, "ansible_become_user": "nobody", "ansible_become_exe": "/bin/false"}
NEW = {"backups": [{"name": "new.backup", "verified": True, "taken": 100, "received": 100}]}


def failed(problem: str) -> dict[str, Any]:
    return {"sent": {"iisas": {"time": 0, "problem": problem}}}


def after_a_revocation(directory: Path, **hosts: dict[str, Any]) -> str:
    """Return the output of a run, which must succeed. A host without the variable `report` has no backups."""
    commands = {"runuser": "", "systemctl": "", "date": "echo 100", "ssh": "exit 255", "secrets-backup": 'cat "$REPORT"'}
    for command, script in commands.items():
        (directory / command).write_text(f"#!/bin/sh\n{script}\n")
        (directory / command).chmod(0o755)
    for host, variables in hosts.items():
        if "report" in variables:
            empty = {"host": host, "now": 100, "backups": [], "sent": {}}
            (directory / host).write_text(json.dumps(empty | variables["report"]))
    task = {"include_role": {"name": "egi.secrets.backup", "tasks_from": "after-revocation"}}
    play = {
        "hosts": "vault:user_dns",
        "gather_facts": False,
        "environment": {
            "PATH": f"{directory}:{os.environ['PATH']}",
            "REPORT": "{{ inventory_dir }}/{{ inventory_hostname }}",
        },
        "tasks": [task | {"when": "'vault' in group_names"}],
    }
    local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "ansible_become": False}
    groups = {"vault": {"hosts": hosts}, "user_dns": {"hosts": {"names": {}}}, "all": {"vars": local}}
    (directory / "play.json").write_text(json.dumps([play]))
    (directory / "hosts.yml").write_text(json.dumps(groups))
    done = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-i", directory / "hosts.yml", directory / "play.json"],
        env=os.environ | {"ANSIBLE_STDOUT_CALLBACK": "egi.secrets.brief"},
        cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert (done.returncode, "FAILED" in done.stdout) == (0, False), done.stdout + done.stderr
    return " ".join(done.stdout.split())


def test_only_the_host_that_has_tried_gives_the_cause(tmp_path: Path) -> None:
    said = after_a_revocation(
        tmp_path, infn={"report": failed("The active node is new")}, ifca={"report": failed("No login")}
    )
    assert "would undo it. The active node is new. To try again" in said


@pytest.mark.long
def test_without_ssh_sudo_or_backups_the_run_warns(tmp_path: Path) -> None:
    assert "would undo it. A backup needs SSH" in after_a_revocation(tmp_path, iisas=NO_SSH, infn=NO_SUDO, ifca={})


@pytest.mark.long
def test_another_node_takes_the_backup_if_the_first_is_down(tmp_path: Path) -> None:
    said = after_a_revocation(tmp_path, iisas=NO_SSH, infn={"report": failed("iisas is down")}, ifca={"report": NEW})
    assert "new.backup has this change. WARNING: not all hosts have received it. iisas is down." in said
