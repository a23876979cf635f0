"""Tests without hosts, with the newest ansible-core on PyPI. The scenario `installed` deploys and fails over with it."""

import pytest

from testkit.lab.controller import DEPRECATED
from testkit.local.playbooks import brief_output
from testkit.paths import ROOT
from testkit.system_programs import need_packages

pytestmark = pytest.mark.long


@pytest.fixture
def ansible():
    return need_packages("controller-newest") / "bin/ansible-playbook"


@pytest.fixture(autouse=True)
def newest(ansible, monkeypatch):
    monkeypatch.setattr(brief_output, "COMMAND", [ansible, *brief_output.COMMAND[1:]])
    monkeypatch.setitem(brief_output.ENVIRONMENT, "ANSIBLE_DEPRECATION_WARNINGS", "true")


def test_brief_callback_works_with_the_newest_ansible(tmp_path):
    brief_output.assert_brief_output(tmp_path)


def test_the_playbooks_of_operations_have_no_deprecated_syntax():
    result = brief_output.ansible_playbook("--syntax-check", *ROOT.glob("playbooks/[om]*/*.yml"))

    assert (result.returncode, DEPRECATED in result.stderr) == (0, False), result.stderr


def test_an_operation_uses_nothing_deprecated(tmp_path):
    task = {"egi.secrets.choose_backup": {}}
    result = brief_output.ansible_playbook("-v", brief_output.write_playbook(tmp_path, [task]))

    assert "has a verified backup" in result.stdout
    assert DEPRECATED not in result.stderr, result.stderr


def test_a_new_installation_prints_no_warning():
    result = brief_output.ansible_playbook("--version")

    assert (result.returncode, result.stderr) == (0, "")
