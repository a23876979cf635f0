"""The first steps of a rollback while the first new host is down. The other hosts are this machine."""

import json
import socket

import pytest

from testkit.local.playbooks.unreachable_hosts import play

__all__ = ["play"]  # fixture

pytestmark = pytest.mark.long


@pytest.fixture
def roll_back(play, tmp_path):
    """Runs the playbook in check mode, so that it cannot change this machine. Returns the output of its last task."""

    def run(**variables):
        (tmp_path / "inventory/old.yml").write_text(json.dumps({"old_vault": {"hosts": {"old": {}}}}))
        _, output = play("egi.secrets.migrate.roll_back", "--check", "-e", json.dumps(variables))
        return output.rpartition("TASK [")[2]

    return run


@pytest.mark.parametrize(
    ("named", "message"),
    [
        (["two"], "add it to migration_new_hosts_down"),
        (["one", "two"], "only a minority"),
        (["one"], "No migration to these hosts has begun"),  # the step after these checks
    ],
)
def test_a_rollback_continues_only_if_the_hosts_that_are_down_are_a_named_minority(roll_back, named, message):
    assert message in roll_back(migration_new_hosts_down=named)


def test_a_named_host_whose_server_runs_stops_the_rollback(roll_back):
    with socket.create_server(("127.0.0.1", 0)) as server:
        output = roll_back(migration_new_hosts_down=["one"], vault_api_port=server.getsockname()[1])

    assert "its server accepts connections" in output
