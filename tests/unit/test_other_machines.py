"""If a prerequisite is missing, make reports it before installing anything, and tests name the program that they need."""

import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.paths import ROOT
from testkit.project_files import project_files
from testkit.system_programs import PRESENT, SOURCES, need

PYTHON_3_14 = f'exec {sys.executable} -c "import sys; sys.version_info = (3, 14, 0); $2"'


@pytest.mark.parametrize(
    ("target", "machine", "expected"),
    [
        ("demo", "Darwin arm64", "this is Darwin arm64"),
        ("test", "Linux aarch64", "this is Linux aarch64"),
        ("lab", "Linux x86_64", "needs Debian 12 or 13"),
        ("test-on-hosts", "Linux x86_64", "needs Debian 12 or 13"),
        ("demo", "Linux x86_64", "is not Python 3.15"),
        ("test", "Linux x86_64", "is not Python 3.15"),
    ],
)
def test_make_refuses_an_unsupported_machine_with_a_one_line_error(tmp_path, target, machine, expected):
    for name, script in {"uname": f"echo {machine}", "id": "echo 1000", "python3": PYTHON_3_14}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    command = [shutil.which("make"), target, "PYTHON=python3", f"VENV={tmp_path}/new/venv", f"CACHE={tmp_path}/new"]

    result = subprocess.run(command, cwd=ROOT, env={"PATH": str(tmp_path)}, capture_output=True, text=True, check=False)

    ours, _of_make = result.stderr.splitlines()
    assert expected in ours
    assert not (tmp_path / "new").exists()


@pytest.mark.parametrize("target", ["lab", "test-on-hosts"])
def test_make_refuses_a_lab_without_node_before_it_installs_anything(tmp_path, target):
    for name, script in {"uname": "echo Linux x86_64", "id": "echo 1000", "apt-get": "exit 1"}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    command = [shutil.which("make"), target, f"VENV={tmp_path}/new/venv", f"CACHE={tmp_path}/new"]

    result = subprocess.run(command, cwd=ROOT, env={"PATH": str(tmp_path)}, capture_output=True, text=True, check=False)

    assert "needs Node.js 26" in result.stderr
    assert not (tmp_path / "new").exists()


@pytest.mark.parametrize(("required", "outcome"), [("", pytest.skip.Exception), ("1", pytest.fail.Exception)])
def test_a_missing_program_skips_a_test_but_fails_it_in_ci(monkeypatch, required, outcome):
    monkeypatch.setenv("REQUIRE_PROGRAMS", required)
    monkeypatch.setenv("PATH", "")

    with pytest.raises((pytest.skip.Exception, pytest.fail.Exception), match="needs the program jq") as raised:
        need("jq")

    assert raised.type is outcome


def test_each_program_that_a_test_needs_has_a_source():
    """This also finds the programs of long tests, which CI does not run."""
    texts = [file.read_text() for file in project_files("testkit/*.py", "tests/*.py", "molecule/*.py")]
    needed = {program for text in texts for program in re.findall(r"""\bneed\(["']([\w-]+)""", text)}

    assert "gpg" in needed
    assert needed - PRESENT - set(SOURCES) == set()


def test_make_check_needs_no_user_namespaces():
    """The workflow Release runs it in an unprivileged container. Such a test belongs into tests/integration."""
    files = set(
        project_files("testkit/unit/*.py", "tests/unit/*.py", "tests/test_lint.py", "tests/integration/test_monitoring.py")
    )
    pattern = re.compile(r"need_user_namespaces|--map-(root-)?user|unshare\W+--user")

    assert [file for file in files - {Path(__file__).resolve()} if pattern.search(file.read_text())] == []


@pytest.mark.parametrize("program", SOURCES)
def test_make_installs_the_package_of_each_program(program):
    dry_run = ["make", "--dry-run", "--always-make", "SHELL=true"]  # even a dry run executes the recipes that call make
    commands = subprocess.check_output([*dry_run, SOURCES[program].target], cwd=ROOT, text=True)
    installed = re.findall(r"(?:dpkg-query --show|apt-get download|--simulate|--channel conda-forge) (.*)", commands)

    assert SOURCES[program].package in re.split("[ =;]", " ".join(installed))
