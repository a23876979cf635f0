import json
import signal
import stat
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import move_requests
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.errors import FailoverError
from testkit.stand_ins.failover_servers import full_disk
from testkit.unit.failover.between_runs import PROGRAM, between_runs
from testkit.unit.failover.sites import NAME, SECOND


def test_a_request_is_stored_until_it_is_removed(tmp_path: Path) -> None:
    move_requests.add(tmp_path, {NAME: "ifca"}, 60)
    move_requests.add(tmp_path, {SECOND: "infn"}, 60)
    assert move_requests.read(tmp_path) == {NAME: "ifca", SECOND: "infn"}
    assert stat.S_IMODE((tmp_path / move_requests.FILE).stat().st_mode) == 0o600

    move_requests.remove(tmp_path, {NAME: "infn"})  # replaced by another request meanwhile
    assert move_requests.read(tmp_path) == {NAME: "ifca", SECOND: "infn"}
    move_requests.remove(tmp_path, {NAME: "ifca"})
    assert move_requests.read(tmp_path) == {SECOND: "infn"}


def test_the_last_request_for_a_name_counts(tmp_path: Path) -> None:
    move_requests.add(tmp_path, {NAME: "ifca"}, 60)
    move_requests.add(tmp_path, {NAME: "infn"}, 60)
    assert move_requests.read(tmp_path) == {NAME: "infn"}


def test_a_request_expires_and_ends_with_a_reboot(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    move_requests.add(tmp_path, {NAME: "ifca"}, 0.0)
    assert move_requests.read(tmp_path) == {}

    move_requests.add(tmp_path, {NAME: "ifca"}, 60)
    monkeypatch.setattr(move_requests, "boot_id", lambda: "another")
    assert move_requests.read(tmp_path) == {}


@pytest.mark.parametrize(
    "content",
    [
        "",
        "[]",
        "7",
        "{}",
        '{"x": 7}',
        '{"x": {}}',
        '{"x": {"site": "a"}}',
        '{"x": {"site": 1, "until": "y", "boot": 2}}',
        "\0",
    ],
)
def test_invalid_requests_are_ignored(tmp_path: Path, content: str) -> None:
    (tmp_path / move_requests.FILE).write_text(content)
    assert move_requests.read(tmp_path) == {}
    move_requests.add(tmp_path, {NAME: "ifca"}, 60)
    assert move_requests.read(tmp_path) == {NAME: "ifca"}


def test_an_unwritable_file_gives_a_message(tmp_path: Path) -> None:
    with full_disk(), pytest.raises(FailoverError, match=r"runuser -u endpoint-failover"):
        move_requests.add(tmp_path, {NAME: "ifca"}, 60)


def test_a_request_wakes_the_running_checker(tmp_path: Path) -> None:
    run = """
import signal, sys
from pathlib import Path
from module_utils.programs.endpoint_failover.lock import Lock
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
with Lock(Path(sys.argv[1])) as lock:
    lock.take()
    print("in", flush=True)
    print(signal.sigwait([signal.SIGUSR1]), flush=True)
"""
    assert move_requests.trigger_check(tmp_path) is False
    with subprocess.Popen(
        [sys.executable, "-c", run, str(tmp_path)], env={"PYTHONPATH": PROGRAM}, stdout=subprocess.PIPE, text=True
    ) as process:
        assert process.stdout is not None and process.stdout.readline() == "in\n"
        move_requests.add(tmp_path, {NAME: "ifca"}, 60)
        assert process.stdout.readline() == f"{int(signal.SIGUSR1)}\n"
    assert process.returncode == 0


def test_a_check_requested_between_two_runs_wakes_the_next_run(tmp_path: Path) -> None:
    with between_runs(tmp_path) as asked:
        assert move_requests.trigger_check(tmp_path) is True
        assert asked.readline() == "True\n"


def test_requests_use_the_monotonic_clock(tmp_path: Path) -> None:
    before = time.monotonic()
    move_requests.add(tmp_path, {NAME: "ifca"}, 60)
    content: dict[str, Any] = json.loads((tmp_path / move_requests.FILE).read_text())
    assert 0 <= content[NAME]["until"] - 60 - before < 5
    assert [path.name for path in tmp_path.iterdir()] == [move_requests.FILE]
