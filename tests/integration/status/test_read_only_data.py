"""A running server whose data cannot be written."""

import subprocess
import sys

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.node import damage
from testkit.messages import Mentions
from testkit.paths import ROOT
from testkit.system_programs import need_user_namespaces
from testkit.unit.node_reports import node_findings


def with_read_only(directory, *command):
    """Return a command for which a directory is read-only."""
    need_user_namespaces()
    return [
        "unshare",
        "--map-root-user",
        "--mount",
        "sh",
        "-c",
        'mount -o bind,ro "$0" "$0" && exec "$@"',
        directory,
        *command,
    ]


@pytest.fixture
def log(tmp_path):
    (tmp_path / "raft").mkdir()
    (tmp_path / "raft/raft.db").write_text("entries")
    return tmp_path / "raft/raft.db"


def test_data_that_is_read_only_for_the_server_is_reported_with_the_cause(log):
    command = with_read_only(log.parent, "sh", "-c", 'exec 3< "$0"; echo open; read line', log)
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
        assert server.stdout.readline() == b"open\n"
        problem = damage.write_problem(server.pid, log)

    assert node_findings(write_problem=problem) == [("DiskUnreadable", Mentions(str(log), "read-only file system"))]


def test_the_sandbox_of_the_health_checks_does_not_count_as_read_only(log):
    script = (
        "import os, pathlib, sys; from plugins.module_utils.node import damage; "
        "print(repr(damage.write_problem(os.getpid(), pathlib.Path(sys.argv[1]))))"
    )
    with log.open() as file:  # opened outside the sandbox, like the server's file
        output = subprocess.check_output(with_read_only(log.parent, sys.executable, "-c", script, log), stdin=file, cwd=ROOT)

    assert (output, log.read_text()) == (b"''\n", "entries")
