"""A deployment copies the time of a restore to the backup hosts that have missed it."""

import json
import os

import pytest
import yaml

from testkit.local.playbooks.mock_backups import play_with_mock_backups
from testkit.paths import ROOT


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

    code, output = play_with_mock_backups(tmp_path, hosts, "-e", json.dumps(variables), tmp_path / "play.json")

    assert (code, output.count("are also accepted by first-restore, second-restore.")) == (0, 1)
    copied = {file.parent.name: float(file.read_text()) for file in tmp_path.glob("*/restore-missed")}
    assert copied == dict.fromkeys(["first-restore", "second-restore"], float((tmp_path / "new-node/restored").read_text()))


@pytest.mark.long
@pytest.mark.skipif(os.geteuid() != 0, reason="the role writes files as root")
def test_all_hosts_get_the_time_of_a_restore_that_a_deployment_finishes(tmp_path):
    tasks = yaml.safe_load((ROOT / "roles/vault_cluster/tasks/main.yml").read_text())
    marker = {"began": 1000.5, "run_ended": False, "abandoned": False}
    steps = [
        {"set_fact": {"vault_server_state": {"restore": marker}}, "when": "report is undefined"},
        *(task for task in tasks if task["name"].startswith("End a restore")),
        {"import_role": {"name": "egi.secrets.backup", "tasks_from": "missed-restore"}},
    ]
    play = {"hosts": "vault", "gather_facts": False, "collections": ["egi.secrets"], "tasks": steps}
    play["vars_files"] = [str(ROOT / "roles/vault_cluster/vars/main.yml")]
    (tmp_path / "play.json").write_text(json.dumps([play]))
    (tmp_path / "end-restore.yml").symlink_to(ROOT / "roles/vault_cluster/tasks/end-restore.yml")
    (tmp_path / "restore-in-progress").touch()
    variables = {
        "__backup_state_dir": "{{ inventory_dir }}/{{ inventory_hostname }}",
        "__backup_user": "nobody",
        "__vault_cluster_view": {"shares_complete": True},
        "__vault_cluster_profile": {"paths": {"config_dir": str(tmp_path)}},
    }

    code, output = play_with_mock_backups(
        tmp_path, {"store": {"report": {}}, "node": {}}, "-e", json.dumps(variables), tmp_path / "play.json"
    )

    assert code == 0, output
    assert [(tmp_path / host / "restore-missed").read_text() for host in ("node", "store")] == ["1000.5"] * 2
    assert not (tmp_path / "restore-in-progress").exists()
