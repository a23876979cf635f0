"""Shell completion."""

import os
import shlex
import subprocess

import pytest

from tests.integration.fedcloud_client.user import COMMAND, PACKAGE, published

BASH = 'COMP_WORDS=($0); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _fedcloud_completion fedcloud; echo "${COMPREPLY[@]}"'


@pytest.fixture
def variables(tmp_path):
    (tmp_path / "fedcloud").write_text(f'#!/bin/sh\nexec {shlex.join(COMMAND)} "$@"\n')
    (tmp_path / "fedcloud").chmod(0o755)
    return {
        "HOME": str(tmp_path),
        "PATH": f"{tmp_path}:{os.defpath}",
        "PYTHONPATH": str(PACKAGE),
        "VAULT_ADDR": "localhost:1",
    }


def in_bash(line, variables):
    script = f'eval "$(_FEDCLOUD_COMPLETE=bash_source fedcloud)"; {BASH}'
    return subprocess.check_output(["bash", "-c", script, line], env=variables, text=True).split()


@pytest.mark.parametrize(("line", "words"), [("p", ["patch", "put"]), ("run --v", ["--vo", "--vault-token"])])
def test_bash_completes_commands_and_options(variables, line, words):
    assert in_bash(f"fedcloud secret {line}", variables) == words


def test_zsh_completes_output_formats(variables):
    asked = {"_FEDCLOUD_COMPLETE": "zsh_complete", "COMP_WORDS": "fedcloud secret get x -f e", "COMP_CWORD": "5"}
    assert subprocess.check_output(COMMAND, env=variables | asked, text=True).split() == ["plain", "env", "_"]


@pytest.mark.long
def test_completion_includes_the_subcommands_of_fedcloudclient(variables):
    variables["PYTHONPATH"] += f":{published()}"
    assert in_bash("fedcloud s", variables) == ["secret", "select", "site"]
    assert in_bash("fedcloud secret get --vo", variables) == ["--vo"]
