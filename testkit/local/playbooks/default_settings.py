"""Runs tasks without this repository's ansible.cfg."""

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

from testkit.paths import ROOT


def play_tasks(folder: Path, tasks: list[dict[str, Any]], *arguments: str, **settings: str) -> str:
    """Run tasks on this machine with Ansible's default settings, and return the output."""
    (folder / "play.yml").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    (folder / "empty.cfg").touch()
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")} | {
        "ANSIBLE_CONFIG": str(folder / "empty.cfg"),
        "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"),
        "ANSIBLE_HOME": str(folder / "ansible"),
        "ANSIBLE_REMOTE_TMP": str(folder / "ansible/remote"),
    }
    command = [str(Path(sys.executable).with_name("ansible-playbook")), "play.yml", *arguments]
    return subprocess.run(
        command, env=environment | settings, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
        check=False,
    ).stdout  # fmt: skip
