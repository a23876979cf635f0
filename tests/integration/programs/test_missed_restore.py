"""A deployment copies the time of a restore to the backup hosts that have missed it."""

from __future__ import annotations

import json
import os

import pytest

from tests.integration.programs.test_backup_on_request import run


@pytest.mark.long
@pytest.mark.skipif(os.geteuid() != 0, reason="the role writes files as root")
def test_only_hosts_that_have_missed_a_restore_get_its_time(tmp_path):
    hosts = {"new-node": {}, "first-restore": {"report": {}}, "second-restore": {"report": {}}}
    steps = [
        {"copy": {"content": "1000.5", "dest": f"{tmp_path}/second-restore/restored"}, "run_once": True},
        {"import_role": {"name": "egi.secrets.backup", "tasks_from": "record-restore"}, "when": "report is undefined"},
        *[{"import_role": {"name": "egi.secrets.backup", "tasks_from": "missed-restore"}}] * 2,
    ]
    (tmp_path / "play.json").write_text(json.dumps([{"hosts": "vault", "gather_facts": False, "tasks": steps}]))
    variables = {"__backup_state_dir": "{{ inventory_dir }}/{{ inventory_hostname }}", "__backup_user": "nobody"}

    code, output = run(tmp_path, hosts, "-e", json.dumps(variables), tmp_path / "play.json")

    assert (code, output.count("accepts the backups of the restored cluster")) == (0, 2)
    copied = {file.parent.name: float(file.read_text()) for file in tmp_path.glob("*/restore-missed")}
    assert copied == dict.fromkeys(["first-restore", "second-restore"], float((tmp_path / "new-node/restored").read_text()))
