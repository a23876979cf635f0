"""Runs the commands of the manual against the lab: on the controller, or on a host."""

import json
import os
import shlex
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path

from testkit.lab.checkin import Checkin
from testkit.lab.hosts import ANSI, VAULT_PASSWORD, Lab, Run
from testkit.manual import filled_in
from testkit.paths import ROOT


def paste(lab: Lab, commands: str, directory: Path, variables: Mapping[str, object] | None = None) -> Run:
    """Run commands in Alice's shell. As in a terminal, they continue after a failure, and the last one gives the exit code.

    Args:
        lab: its inventory takes the place of `-i inventory`.
        commands: a block of the manual. A command gets the ansible-vault password only if it asks for it.
        directory: the working directory.
        variables: changes to the inventory.
    """
    inventory = shlex.join(["-i", str(lab.inventory), "-e", json.dumps(variables or {})])
    commands = filled_in(commands, {"-i inventory": inventory, "--ask-become-pass": ""})  # the lab logs in as root
    commands = commands.replace("--ask-vault-pass", f"--vault-password-file {VAULT_PASSWORD}")
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "VAULT_"))} | {
        "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
        "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
        "GNUPGHOME": str(lab.state / "gpg/alice"),
        "OIDC_ACCESS_TOKEN": Checkin(lab).token("alice"),
    }
    done = subprocess.run(
        ["bash", "-c", commands], cwd=directory, env=environment, input="",
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
    )  # fmt: skip
    return Run(done.returncode, ANSI.sub("", done.stdout))


def paste_on(lab: Lab, host: str, commands: str) -> str:
    """Run commands on a host as root, and return all their output. They continue after a failure, but none may fail."""
    output = lab.ssh(host, "bash", stdin=f"trap 'echo FAILED=$?' ERR\n{{\n{commands}\n}} 2>&1 < /dev/null")
    assert "FAILED=" not in output, output
    return output
