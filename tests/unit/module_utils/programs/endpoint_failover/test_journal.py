import os
import socket
import syslog
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import journal
from testkit.stand_ins.failover_servers import in_time


@pytest.fixture
def log(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> socket.socket:
    listening = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    listening.bind(str(tmp_path / "log"))
    listening.settimeout(2.0)
    monkeypatch.setattr(journal, "SOCKET", str(tmp_path / "log"))
    return listening


def test_a_line_has_priority_and_tag(log: socket.socket, capsys: pytest.CaptureFixture[str]) -> None:
    journal.log_event(syslog.LOG_WARNING, "alarm", {"text": "x"})

    line = log.recv(1000).decode()
    assert line.startswith(f"<{syslog.LOG_DAEMON | syslog.LOG_WARNING}>")
    assert line.endswith(f" endpoint-failover[{os.getpid()}]: event=alarm text=x")
    assert capsys.readouterr() == ("", "")


def test_a_full_log_socket_does_not_block(log: socket.socket, capsys: pytest.CaptureFixture[str]) -> None:
    with in_time():
        for number in range(3000):
            journal.log_event(syslog.LOG_NOTICE, "x", {"number": str(number)})
    lines = capsys.readouterr().err.splitlines()
    assert lines[-1] == "event=x number=2999"
    assert log.recv(1000).decode().endswith("number=0")


@pytest.mark.parametrize("what", ["gone", "closed", "a stream"])
def test_without_a_log_the_line_goes_to_standard_error(
    log: socket.socket, tmp_path: Path, capsys: pytest.CaptureFixture[str], what: str
) -> None:
    log.close()
    if what == "gone":
        (tmp_path / "log").unlink()
    elif what == "a stream":
        (tmp_path / "log").unlink()
        other = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        other.bind(str(tmp_path / "log"))
    journal.log_event(syslog.LOG_NOTICE, "x", {})
    assert capsys.readouterr() == ("", "event=x\n")


def test_a_line_that_is_too_long_is_not_lost(log: socket.socket, capsys: pytest.CaptureFixture[str]) -> None:
    journal.log_event(syslog.LOG_NOTICE, "x" * 10_000_000, {})
    assert len(capsys.readouterr().err) > 10_000_000
    log.close()
