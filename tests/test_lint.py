"""Runs the linters, the type checker and the checks of generated files as tests, to share pytest's workers and summary."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from testkit.paths import ROOT
from testkit.project_files import project_files
from testkit.system_programs import need

PYTHON = (ROOT / ".python-version").read_text().strip()
PLUGINS = "collections/ansible_collections/egi/secrets/plugins"
CHECKS = {
    "ruff": "ruff check --quiet .",
    "ruff-format": "ruff format --quiet --check .",
    "yamllint": "yamllint --strict .",
    "mypy-of-hosts": "mypy",
    "mypy-of-controller": f"mypy --python-version {PYTHON} {PLUGINS} .ci bench demo docs",
    "imports": "env PYTHONPATH=collections lint-imports --no-cache --no-logo",
    "variables-page-is-fresh": "python docs/make_variables.py --check",
    "access-page-is-fresh": "python docs/make_access_matrix.py --check",
    "reference-pages-are-fresh": "python docs/make_reference.py --check",
    "manual-links": "sphinx-build --quiet --builder dummy --fresh-env --fail-on-warning --conf-dir docs . .cache/links",
}
QUICK = ("ruff", "ruff-format", "imports", "variables-page-is-fresh", "access-page-is-fresh")


def run(*command):
    path = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
    result = subprocess.run(command, cwd=ROOT, env=os.environ | {"PATH": path}, capture_output=True, text=True, check=False)
    if result.returncode:
        pytest.fail(result.stdout + result.stderr, pytrace=False)


@pytest.mark.parametrize("name", [name if name in QUICK else pytest.param(name, marks=pytest.mark.slow) for name in CHECKS])
def test_lint_command_passes(name):
    run(*CHECKS[name].split())


def test_shellcheck():
    plain = [file for file in project_files() if not file.is_symlink() and file.suffix != ".j2"]

    run(need("shellcheck"), *(file for file in plain if re.match(rb"#!.*\b(ba)?sh\b", file.read_bytes())))
