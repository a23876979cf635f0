"""Tests without hosts, with the newest ansible-core on PyPI. The scenario `installed` deploys and fails over with it."""

import subprocess
import sys

import pytest

from shared.controller import DEPRECATED
from tests.integration import test_output
from tests.integration.plugins import REPOSITORY

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def ansible(tmp_path_factory):
    venv = tmp_path_factory.mktemp("newest")
    subprocess.run([sys.executable, "-m", "venv", venv], check=True)
    packages = ["ansible-core", "--requirement", REPOSITORY / "meta/requirements.txt"]
    subprocess.run([venv / "bin/pip", "install", "--quiet", "--no-compile", *packages], check=True)
    return venv / "bin/ansible-playbook"


@pytest.fixture(autouse=True)
def newest(ansible, monkeypatch):
    monkeypatch.setattr(test_output, "COMMAND", [ansible, *test_output.COMMAND[1:]])
    monkeypatch.setitem(test_output.ENVIRONMENT, "ANSIBLE_DEPRECATION_WARNINGS", "true")


def test_brief_callback_works_with_the_newest_ansible(tmp_path):
    test_output.test_only_changes_messages_and_problems_are_printed(tmp_path)


def test_the_playbooks_of_operations_have_no_deprecated_syntax():
    result = test_output.run("--syntax-check", *REPOSITORY.glob("playbooks/[om]*/*.yml"))

    assert (result.returncode, DEPRECATED in result.stderr) == (0, False), result.stderr


def test_an_operation_uses_nothing_deprecated(tmp_path):
    task = {"egi.secrets.choose_backup": {}}
    result = test_output.run("-v", test_output.playbook(tmp_path, [task]))

    assert "has a verified backup" in result.stdout
    assert DEPRECATED not in result.stderr, result.stderr


def test_a_new_installation_prints_no_warning():
    result = test_output.run("--version")

    assert (result.returncode, result.stderr) == (0, "")
