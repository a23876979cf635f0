"""The migration deletes only data that the host's own state marks as a copy. Local directories stand in for the hosts."""

import json

import pytest

from testkit.local.playbooks.unreachable_hosts import play

__all__ = ["play"]  # fixture

pytestmark = pytest.mark.long


def test_the_state_of_another_host_does_not_make_raft_data_a_copy(play, tmp_path):
    for host in ("two", "three"):
        (tmp_path / host / "raft").mkdir(parents=True)
        (tmp_path / host / "raft/raft.db").touch()
    (tmp_path / "two/state.json").write_text('{"state": "copy"}')
    paths = dict.fromkeys(("__migration_dir", "vault_server_data_dir"), f"{tmp_path}/{{{{ inventory_hostname }}}}")
    tasks = [
        {"import_role": {"name": "egi.secrets.migration", "tasks_from": name}} for name in ("read-state", "refuse-data")
    ]
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "two,three", "gather_facts": False, "tasks": tasks}]))

    _, output = play("play.yml", "-e", json.dumps(paths))

    assert "three has Raft data" in output
    assert output.count("failed=1") == 1
