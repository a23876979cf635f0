"""When a cutover may begin. The hosts are this machine, and a script stands in for systemd."""

import json
import sys

import pytest

from testkit.local.playbooks.unreachable_hosts import play
from testkit.local.recipes.shells import environment

__all__ = ["play"]  # fixture

pytestmark = pytest.mark.long

CASES = {
    "no rehearsal": ({}, "inactive", {}, False),
    "it has failed": ({"rehearsal_passed": False}, "inactive", {}, False),
    "it has passed": ({"rehearsal_passed": True}, "inactive", {}, True),
    "users are locked out": ({}, "active", {}, True),
    "the loss is accepted": ({}, "inactive", {"accept_data_loss": "true"}, True),
}


@pytest.mark.parametrize("case", CASES.values(), ids=CASES)
def test_a_cutover_needs_a_passed_rehearsal(play, tmp_path, case):
    record, fence, options, begins = case
    python = f'PATH={tmp_path}/bin:$PATH exec {sys.executable} "$@"'
    environment(tmp_path, python=python, systemctl=f"echo LoadState=loaded; echo ActiveState={fence}")
    old = {"old": {"ansible_python_interpreter": f"{tmp_path}/bin/python"}}
    (tmp_path / "inventory/old.yml").write_text(json.dumps({"old_vault": {"hosts": old}}))
    task = {"include_role": {"name": "egi.secrets.migration", "tasks_from": "require-rehearsal"}}
    (tmp_path / "play.json").write_text(json.dumps([{"hosts": "two", "gather_facts": False, "tasks": [task]}]))

    code, output = play("play.json", "-e", json.dumps({"migration_record": record | {"state": "copy"}} | options))

    assert (code, "add -e accept_data_loss=true" in output) == ((0, False) if begins else (2, True)), output
