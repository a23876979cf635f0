"""State files, metrics and audit files of the programs on hosts."""

import errno
import gzip
import os
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from ansible_collections.egi.secrets.plugins.module_utils.common import audit_files, files, metrics


@pytest.fixture
def file(tmp_path):
    return tmp_path / "state.json"


@pytest.mark.parametrize("content", [b"", b'{"a": ', b"{}", b"[1]", b"\xff", pytest.param(b"[" * 100_000, id="deep")])
def test_a_damaged_file_is_not_treated_as_missing(file, content):
    assert files.read_json(file) == {}
    file.write_bytes(content)
    with pytest.raises(files.DamagedError):
        files.read_json(file)
    assert files.read_or_empty(file) == {}


def test_a_field_of_the_wrong_type_counts_as_a_damaged_file(file):
    files.write(file, '{"time": 1}')
    assert files.read_json(file, time=int) == {"time": 1}
    with pytest.raises(files.DamagedError):
        files.read_json(file, time=str)


def test_an_unreadable_file_is_not_treated_as_missing(tmp_path):
    with pytest.raises(IsADirectoryError):
        files.read_or_empty(tmp_path)


def test_a_file_is_private_unless_a_mode_is_given(file):
    files.write(file, "")
    assert file.stat().st_mode & 0o777 == 0o600
    files.write(file, "", 0o666)
    assert file.stat().st_mode & 0o777 == 0o666


def test_content_is_synced_before_the_rename(file, monkeypatch):
    synced = []
    monkeypatch.setattr(os, "fsync", lambda descriptor: synced.append((os.fstat(descriptor).st_ino, file.exists())))
    files.write(file, "new")
    assert synced == [(file.stat().st_ino, False), (file.parent.stat().st_ino, True)]


def test_a_full_disk_leaves_only_the_old_file(file, monkeypatch):
    def full(_):
        raise OSError(errno.ENOSPC, "full")

    file.write_text("old")
    monkeypatch.setattr(os, "fsync", full)
    with pytest.raises(OSError, match="full"):
        files.write(file, "new")
    assert [path.read_text() for path in file.parent.iterdir()] == ["old"]


def test_concurrent_writes_do_not_interleave(file, monkeypatch):
    both = threading.Barrier(2, timeout=60)
    monkeypatch.setattr(os, "fsync", lambda _: both.wait())
    with ThreadPoolExecutor(2) as pool:
        list(pool.map(files.write, [file, file], ["a long text", "short"]))
    assert file.read_text() in ("a long text", "short")


def test_the_temporary_file_of_a_killed_writer_is_removed(file):
    killed, running = (file.with_name(f".{file.name}.{pid}.new") for pid in (999_999_999, os.getppid()))
    killed.touch()
    running.touch()
    files.write(file, "new")
    assert set(file.parent.iterdir()) == {file, running}


def test_a_link_in_place_of_the_temporary_file_is_not_followed(file):
    file.with_name(f".{file.name}.{threading.get_native_id()}.new").symlink_to("other")
    with pytest.raises(OSError, match="symbolic links"):
        files.write(file, "new")
    assert not file.with_name("other").exists()


def test_label_values_use_only_prometheus_escape_sequences():
    assert metrics.line("m", 1, name='"a"\\\n', value="ž\t\udcff") == 'm{name="\\"a\\"\\\\\\n",value="ž\t?"} 1'


def test_metrics_are_written_world_readable_without_duplicates_or_fsync(file, monkeypatch):
    monkeypatch.delattr(os, "fsync")
    metrics.write(file, [metrics.line(name, 1798531200) for name in "aba"])
    assert (file.read_text(), file.stat().st_mode & 0o777) == ("a 1798531200\nb 1798531200\n", 0o644)


def test_audit_files_are_complete_and_oldest_first(tmp_path):
    for name, time in {"log-1.gz": 10, "log-2.gz": 20, "log-3": 30, "log-3.gz": 40}.items():
        (tmp_path / name).touch()
        os.utime(tmp_path / name, (time, time))
    (tmp_path / "log-archive").mkdir()
    assert [each.name for each in audit_files.since(tmp_path / "log", 20)] == ["log-2.gz", "log-3"]


@pytest.mark.parametrize("length", [0, 1, 15])
def test_a_truncated_gzip_counts_as_damaged(tmp_path, length):
    (tmp_path / "log.gz").write_bytes(gzip.compress(b"an entry\n")[:length])
    with pytest.raises(audit_files.DAMAGE), audit_files.opened(tmp_path / "log.gz") as opened:
        opened.read()
