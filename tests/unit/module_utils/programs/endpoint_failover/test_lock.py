import errno
import os
import signal
import subprocess
import sys
import textwrap
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover import lock
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.errors import FailoverError
from ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover.lock import Holder, Lock, start_time
from testkit.paths import ROOT
from testkit.stand_ins.failover_servers import GENEROUS_TIMEOUT, eventually, full_disk, in_time

PACKAGE = "ansible_collections.egi.secrets.plugins.module_utils.programs.endpoint_failover"
PROGRAM = str(ROOT / "plugins")
# A run that takes the lock, writes that to a file, and ends on SIGTERM.
RUN = """
    import signal, sys, threading
    from pathlib import Path
    from module_utils.programs.endpoint_failover.lock import Lock
    directory, journal, patience = Path(sys.argv[1]), Path(sys.argv[2]), float(sys.argv[3])
    def say(word):
        with journal.open("a") as file:
            file.write(word + "\\n")
    ended = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: ended.set())
    with Lock(directory) as lock:
        if not lock.take(patience):
            say("not needed")
            sys.exit(0)
        say("in")
        ended.wait()
        say("out")
"""
IGNORES_SIGTERM = RUN.replace("lambda *_: ended.set()", "signal.SIG_IGN")


@contextmanager
def started(directory: Path, text: str = RUN, *, timeout: float = 5.0) -> Iterator[subprocess.Popen[bytes]]:
    process = subprocess.Popen(
        [sys.executable, "-c", textwrap.dedent(text), str(directory), str(directory / "journal"), str(timeout)],
        env={"PYTHONPATH": PROGRAM},
    )
    try:
        yield process
    finally:
        process.kill()
        process.wait(GENEROUS_TIMEOUT)


def journal(directory: Path) -> list[str]:
    try:
        return (directory / "journal").read_text().split("\n")[:-1]
    except FileNotFoundError:
        return []


def lock_is_taken(directory: Path) -> bool:
    events = journal(directory)
    return bool(events) and events[-1] == "in"


def test_a_free_lock_is_taken_and_shows_its_holder(tmp_path: Path) -> None:
    assert Lock(tmp_path).holder() is None
    with Lock(tmp_path) as own_lock:
        assert own_lock.take()
        assert Lock(tmp_path).holder() == Holder(os.getpid(), start_time(os.getpid()))
    assert Lock(tmp_path).holder() is None


def test_a_new_run_takes_over_without_a_gap(tmp_path: Path) -> None:
    with started(tmp_path) as first:
        eventually(lambda: lock_is_taken(tmp_path))
        with Lock(tmp_path) as own_lock, in_time():
            assert own_lock.take()
        assert (first.wait(GENEROUS_TIMEOUT), journal(tmp_path)) == (0, ["in", "out"])


def test_a_hanging_run_is_killed_after_the_timeout(tmp_path: Path) -> None:
    with started(tmp_path, IGNORES_SIGTERM) as deaf:
        eventually(lambda: lock_is_taken(tmp_path))
        with Lock(tmp_path) as own_lock, in_time():
            assert own_lock.take(timeout=0.3)
        assert deaf.wait(GENEROUS_TIMEOUT) == -signal.SIGKILL


def test_a_suspended_lock_holder_is_killed(tmp_path: Path) -> None:
    with started(tmp_path) as stopped:
        eventually(lambda: lock_is_taken(tmp_path))
        stopped.send_signal(signal.SIGSTOP)
        with Lock(tmp_path) as own_lock, in_time():
            assert own_lock.take(timeout=0.3)
        assert stopped.wait(GENEROUS_TIMEOUT) == -signal.SIGKILL


def test_a_third_run_gives_up_if_a_second_is_already_waiting_for_the_lock(tmp_path: Path) -> None:
    with started(tmp_path, IGNORES_SIGTERM), ExitStack() as stack:
        eventually(lambda: lock_is_taken(tmp_path))
        second = stack.enter_context(started(tmp_path))
        eventually(lambda: lock._locking_process(tmp_path / "next.lock") == second.pid)
        with Lock(tmp_path) as third, in_time():
            assert not third.take()
        assert second.poll() is None
    assert journal(tmp_path) == ["in"]


def test_only_one_of_many_concurrent_runs_keeps_running(tmp_path: Path) -> None:
    with ExitStack() as stack:
        runs = [stack.enter_context(started(tmp_path)) for _ in range(8)]
        eventually(lambda: sum(run.poll() is None for run in runs) == 1 and lock_is_taken(tmp_path))
        (left,) = (run for run in runs if run.poll() is None)
        holder = Lock(tmp_path).holder()
        left.send_signal(signal.SIGTERM)
        assert left.wait(GENEROUS_TIMEOUT) == 0
    assert holder is not None and holder.pid == left.pid
    assert {run.returncode for run in runs} <= {0, -signal.SIGTERM}  # SIGTERM before its handler was installed
    events = [word for word in journal(tmp_path) if word != "not needed"]
    assert events == ["in", "out"] * (len(events) // 2)


def test_the_lock_holder_is_found_even_if_the_lock_file_is_empty(tmp_path: Path) -> None:
    late = """
        import fcntl, signal, sys, threading
        from pathlib import Path
        ended = threading.Event()
        signal.signal(signal.SIGTERM, lambda *_: ended.set())
        file = open(Path(sys.argv[1]) / "run.lock", "a")
        fcntl.flock(file, fcntl.LOCK_EX)
        Path(sys.argv[2]).write_text("in\\n")
        sys.exit(0 if ended.wait(120) else 1)
    """
    with started(tmp_path, late) as other:
        eventually(lambda: lock_is_taken(tmp_path))
        with Lock(tmp_path) as own_lock, in_time():
            assert own_lock.take(timeout=GENEROUS_TIMEOUT / 2)
        assert other.wait(GENEROUS_TIMEOUT) == 0


def test_the_content_of_the_lock_file_is_ignored(tmp_path: Path) -> None:
    """PIDs are reused, so a PID in the file could belong to an unrelated process."""
    with subprocess.Popen(["/bin/sleep", "30"]) as unrelated:
        try:
            (tmp_path / "run.lock").write_text(f'{{"pid": {unrelated.pid}, "began": {start_time(unrelated.pid)}}}')
            assert Lock(tmp_path).holder() is None
            with started(tmp_path) as run:
                eventually(lambda: lock_is_taken(tmp_path))
                with Lock(tmp_path) as own_lock:
                    assert own_lock.take(timeout=2.0)
                run.wait(GENEROUS_TIMEOUT)
            assert unrelated.poll() is None
        finally:
            unrelated.kill()


def test_another_process_with_the_same_id_gets_no_signal() -> None:
    with subprocess.Popen(["/bin/sleep", "30"]) as unrelated:
        try:
            former = Holder(unrelated.pid, start_time(unrelated.pid) - 1)
            former.signal(signal.SIGKILL)
            time.sleep(0)  # the signal would have been delivered with the call
            assert (former.alive, unrelated.poll()) == (False, None)
        finally:
            unrelated.kill()


def test_a_process_name_may_contain_brackets() -> None:
    text = (
        "import pathlib, sys; pathlib.Path('/proc/self/comm').write_text(') S 1 (x'); print(1, flush=True); sys.stdin.read()"
    )
    with subprocess.Popen([sys.executable, "-c", text], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        assert process.stdout is not None and process.stdout.readline()
        assert start_time(os.getpid()) <= start_time(process.pid)
        process.communicate(b"\n")
    assert start_time(process.pid) == 0


# --- disks


def test_the_lock_works_with_a_full_disk(tmp_path: Path) -> None:
    with started(tmp_path) as first:
        eventually(lambda: lock_is_taken(tmp_path))
        with Lock(tmp_path) as own_lock:
            with full_disk():
                assert own_lock.take()
            assert first.wait(GENEROUS_TIMEOUT) == 0
            assert Lock(tmp_path).holder() == Holder(os.getpid(), start_time(os.getpid()))


def test_the_lock_works_on_a_read_only_disk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with Lock(tmp_path) as own_lock:
        assert own_lock.take()
    opened = os.open

    def read_only(path: str, flags: int, *rest: int) -> int:
        if flags & (os.O_WRONLY | os.O_RDWR):
            raise OSError(errno.EROFS, os.strerror(errno.EROFS))
        return opened(path, flags, *rest)

    monkeypatch.setattr(os, "open", read_only)
    with Lock(tmp_path) as own_lock:
        assert own_lock.take()
        assert Lock(tmp_path).holder() is not None


def test_a_missing_directory_gives_a_message(tmp_path: Path) -> None:
    with pytest.raises(FailoverError, match=r"gone/run\.lock cannot be opened .*egi\.secrets\.deploy\.failover"):
        Lock(tmp_path / "gone").take()


def test_a_link_is_not_followed(tmp_path: Path) -> None:
    (tmp_path / "run.lock").symlink_to(tmp_path / "elsewhere")
    with pytest.raises(FailoverError):
        Lock(tmp_path).take()
    assert not (tmp_path / "elsewhere").exists()


def test_a_lock_holder_that_cannot_be_killed_causes_an_error(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """This can happen if the lock holder belongs to another user."""
    monkeypatch.setattr(f"{PACKAGE}.lock.KILL_TIMEOUT", 0.1)
    with started(tmp_path, IGNORES_SIGTERM):
        eventually(lambda: lock_is_taken(tmp_path))
        monkeypatch.setattr(Holder, "signal", lambda *_: None)
        with Lock(tmp_path) as own_lock, pytest.raises(FailoverError, match=r"Another run \(process \d+\) holds"):
            own_lock.take(timeout=0.1)
