import os
from pathlib import Path

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import wake
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.lock import Holder, Lock
from testkit.unit.failover.between_runs import between_runs


def test_a_check_triggered_between_two_runs_reaches_the_next_run(tmp_path, monkeypatch):
    monkeypatch.setattr(wake, "_CHECKER_STATE", tmp_path)
    with between_runs(tmp_path) as asked:
        wake.trigger_check()
        assert asked.readline() == "True\n"


def test_the_status_sends_no_signal_to_a_process_of_another_user(tmp_path, monkeypatch):
    theirs = Path("/")
    if os.getuid() == 0:
        theirs = tmp_path / "state"
        theirs.mkdir()
        os.chown(theirs, 65534, 65534)
    sent = []
    monkeypatch.setattr(wake, "_CHECKER_STATE", theirs)
    # As if the other user had made the lock a link to ours.
    monkeypatch.setattr(wake, "Lock", lambda _: Lock(tmp_path))
    monkeypatch.setattr(Holder, "signal", lambda _, number: sent.append(number))
    with between_runs(tmp_path):
        assert Lock(tmp_path).runs()
        wake.trigger_check()
    assert sent == []
