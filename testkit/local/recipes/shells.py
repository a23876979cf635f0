"""Shells in which tests run the commands of the manual."""

import os
import pty
import re
import select
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from testkit.local.servers import server_binary
from testkit.paths import ROOT
from testkit.system_programs import need

PRODUCTION = "https://vault.services.fedcloud.eu:8200"
PROMPT = r"(reader\$|isolated#) \Z"
TIMEOUT = 180  # seconds without any output
SHELL = "READER_SHELL"  # the variable that selects zsh instead of bash. The fixture `each_shell` has it.
WITHOUT_SETTINGS = {"bash": ["--norc"], "zsh": ["--no-rcs", "--no-zle", "--no-prompt-cr", "--no-prompt-sp"]}


class Terminal:
    """The keyboard and the screen of a shell. See `terminal`."""

    def __init__(self, descriptor: int) -> None:
        self._descriptor = descriptor
        self._read_until(PROMPT)

    def enter(self, text: str, until: str = PROMPT) -> str:
        """Type some text, and return the output up to the next prompt."""
        os.write(self._descriptor, f"{text.rstrip()}\n".encode())
        return self._read_until(until)

    def paste(self, commands: str, hidden: str = "") -> str:
        """Run commands that must succeed, and return their output. `hidden` is the answer to a prompt for a secret."""
        # With the braces, the shell reads all lines before it runs the first, as it does with pasted text.
        block = f"{{ trap 'echo FAILED=$?' ERR; echo OUTPUT=$?\n{commands}\n}}; echo STATUS=$?; trap - ERR"
        screen = self.enter(block, rf"(?s)OUTPUT=0.*(hidden\): \Z|{PROMPT})")
        if hidden:
            screen += self.enter(hidden)
        output, _, status = screen.partition("OUTPUT=0\n")[2].rpartition("STATUS=")
        assert status.startswith("0") and "FAILED=" not in output, screen
        return output

    def _read_until(self, pattern: str) -> str:
        screen = b""
        while not re.search(pattern, text := screen.decode(errors="replace").replace("\r", "")):
            assert select.select([self._descriptor], [], [], TIMEOUT)[0], text
            screen += os.read(self._descriptor, 65536)
        return re.sub(r"\x1b\[[\d;]*m", "", text)


def environment(home: Path, **programs: str) -> dict[str, str]:
    """Return an environment with `bao`, the system's tools, and a shell script for each of `programs`."""
    (home / "bin").mkdir(exist_ok=True)
    for name, script in ({"bao": f'exec {server_binary()} "$@"'} | programs).items():
        (home / "bin" / name).write_text(f"#!/bin/sh\n{script}\n")
        (home / "bin" / name).chmod(0o755)
    return {"HOME": str(home), "PATH": f"{home}/bin:{os.environ['PATH']}:/usr/sbin:/sbin", "LC_ALL": "C.UTF-8"}


def ansible_environment(home: Path) -> dict[str, str]:
    """Return the environment of a controller with this collection."""
    programs = {name: f'exec {Path(sys.executable).with_name(name)} "$@"' for name in ("ansible", "ansible-playbook")}
    return environment(home, **programs) | {"ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")}


def _shell(variables: dict[str, str]) -> list[str]:
    name = variables.get(SHELL, "bash")
    return [name, *WITHOUT_SETTINGS[name]]


@contextmanager
def terminal(home: Path, variables: dict[str, str]) -> Iterator[Terminal]:
    """Start a shell in `home`. Closing the terminal ends the shell and its jobs."""
    command = [need("setsid"), "--ctty", *_shell(variables)]
    ours, theirs = pty.openpty()
    variables = variables | {"PS1": "reader$ ", "TERM": "dumb"}
    with subprocess.Popen(command, cwd=home, env=variables, stdin=theirs, stdout=theirs, stderr=theirs):
        os.close(theirs)
        try:
            yield Terminal(ours)
        finally:
            os.close(ours)


def run(commands: str, home: Path, variables: dict[str, str], typed: str = "") -> subprocess.CompletedProcess[str]:
    """Run commands without a terminal. As in a reader's shell, they continue after a failure."""
    return subprocess.run(
        [*_shell(variables), "-c", commands], cwd=home, env=variables, input=typed,
        capture_output=True, text=True, check=False, start_new_session=True,
    )  # fmt: skip


def output_of(commands: str, home: Path, variables: dict[str, str], typed: str = "") -> str:
    """Run commands that must all succeed. The trap reports a failure, but does not stop them."""
    result = run(f"trap 'echo FAILED=$? >&2' ERR\n{commands}", home, variables, typed)
    assert result.returncode == 0 and "FAILED=" not in result.stderr, result.stdout + result.stderr
    return result.stdout
