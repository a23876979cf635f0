"""What `get --output-file` does to a file that exists."""

import errno
import os
import resource
import signal
import stat
import struct
import subprocess
import sys
import tempfile
from contextlib import contextmanager
from pathlib import Path

import egi_secrets_client
import pytest
from egi_secrets_client.base.messages import ProblemError, UsageError
from egi_secrets_client.formats.destination import destination

OLD, OTHER = "the old value", 12345
as_root = pytest.mark.skipif(os.geteuid() != 0, reason="needs another user")


@pytest.fixture
def file():
    with tempfile.TemporaryDirectory() as name:  # other users cannot enter tmp_path
        path = Path(name, "svc.key")
        path.write_text(OLD)
        path.chmod(0o644)
        yield path


@contextmanager
def unprivileged(*owned):
    user = os.geteuid()
    for path in owned:
        os.chown(path, user or OTHER, -1)
    os.setresuid(user or OTHER, user or OTHER, user)
    try:
        yield
    finally:
        os.setresuid(user, user, user)


def write(file):
    """Write the file, and return its mode."""
    with destination(str(file)) as opened:
        opened.write(b"new")
    assert (file.read_text(), list(file.parent.glob(".*"))) == ("new", [])
    return stat.S_IMODE(file.stat().st_mode)


def test_a_new_file_is_private(file):
    assert write(file.with_name("new")) == 0o600


@pytest.mark.parametrize("mode", [0o644, 0o664, 0o444, 0o4755])
def test_a_file_that_everybody_could_read_becomes_private(file, mode):
    file.chmod(mode)
    with file.open() as opened_before:
        assert (write(file), opened_before.read()) == (0o600, OLD)


@pytest.mark.parametrize("mode", [0o600, 0o640, 0o660, 0o400, 0o440])
def test_any_other_file_keeps_its_mode_and_stays_the_file_that_a_container_has_mounted(file, mode):
    file.chmod(mode)
    with file.open() as mounted, unprivileged(file.parent, file):
        assert (write(file), mounted.read()) == (mode, "new")


@pytest.mark.parametrize("name", ["svc.key", "new"])
def test_a_failed_command_changes_no_file(file, name):
    with pytest.raises(ProblemError), destination(str(file.with_name(name))) as opened:
        opened.write(b"half")
        raise ProblemError
    assert (list(file.parent.iterdir()), file.read_text(), stat.S_IMODE(file.stat().st_mode)) == ([file], OLD, 0o644)


def test_a_dash_is_standard_output_and_an_empty_name_is_an_error(file, monkeypatch, capfd):
    monkeypatch.chdir(file.parent)
    with destination("-") as opened:
        opened.write(b"new")
    with pytest.raises(UsageError, match="empty"), destination(""):
        pytest.fail("The secret would be printed")
    assert (capfd.readouterr().out, list(file.parent.iterdir())) == ("new", [file])


@as_root
@pytest.mark.parametrize(("before", "after"), [(0o644, 0o600), (0o640, 0o640)])
def test_owner_and_group_are_preserved(file, before, after):
    os.chown(file, OTHER, OTHER + 1)
    file.chmod(before)
    assert (write(file), file.stat().st_uid, file.stat().st_gid) == (after, OTHER, OTHER + 1)


@as_root
def test_another_users_file_that_everybody_can_read_is_refused(file):
    file.chmod(0o666)
    with unprivileged(file.parent), pytest.raises(ProblemError, match="Everybody can read it"), destination(str(file)):
        pytest.fail("A locker would lose a use")


@as_root
def test_another_users_file_in_a_shared_directory_is_refused(file):
    file.parent.chmod(0o1777)
    os.chown(file, OTHER, OTHER)
    with pytest.raises(ProblemError, match="belongs to another user"), destination(str(file)):
        pytest.fail("Its owner would get the secret")


def test_a_hard_linked_file_is_updated_only_after_a_complete_download(file):
    link = file.with_name("link")
    os.link(file, link)
    with pytest.raises(ProblemError), destination(str(file)) as opened:
        opened.write(b"half")
        raise ProblemError
    assert (link.read_text(), write(file), link.read_text()) == (OLD, 0o600, "new")


def test_a_file_in_a_read_only_directory_can_be_written(file):
    file.parent.chmod(0o555)
    with unprivileged(file):
        assert write(file) == 0o600
        with pytest.raises(ProblemError, match="Permission denied"), destination(f"{file}.new"):
            pytest.fail("A locker would lose a use")


def test_a_file_that_is_a_mount_point_can_be_written(file, monkeypatch):
    def busy(*_):
        raise OSError(errno.EBUSY, "busy")

    monkeypatch.setattr(Path, "replace", busy)
    assert write(file) == 0o600


def test_an_acl_is_preserved(file):
    entries = [(1, 6, -1), (2, 4, OTHER), (4, 0, -1), (16, 4, -1), (32, 0, -1)]  # u::rw,u:OTHER:r,g::-,m::r,o::-
    acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in entries)
    try:
        os.setxattr(file, "system.posix_acl_access", acl)
    except OSError:
        pytest.skip("needs a filesystem with ACLs")
    write(file)
    assert os.getxattr(file, "system.posix_acl_access") == acl


@pytest.mark.parametrize("content", [b"new", b"a new value that is longer"])
def test_a_write_error_leaves_the_old_content(file, monkeypatch, content):
    def fail_once(_):
        monkeypatch.undo()
        raise OSError(errno.EDQUOT, "quota exceeded")  # NFS reports it only here

    file.chmod(0o600)
    monkeypatch.setattr(os, "fsync", fail_once)
    with pytest.raises(ProblemError, match="quota"), destination(str(file)) as output:
        output.write(content)
    assert file.read_text() == OLD


SIGNAL_BEFORE_TRUNCATION = """
import signal, sys
from egi_secrets_client.formats.destination import destination
number = int(sys.argv[2])
signal.signal(number, signal.default_int_handler if number == signal.SIGINT else signal.SIG_DFL)
sys.setprofile(lambda _, event, call: event == "c_call" and call.__name__ == "truncate" and signal.raise_signal(number))
with destination(sys.argv[1]) as file:
    file.write(b"new" * 10_000)
"""


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM, signal.SIGHUP])
def test_a_signal_leaves_no_mix_of_old_and_new_content(file, number):
    file.chmod(0o600)
    file.write_text(OLD * 10_000)
    command = [sys.executable, "-c", SIGNAL_BEFORE_TRUNCATION, file, str(number.value)]
    result = subprocess.run(command, cwd=Path(egi_secrets_client.__file__).parents[1], capture_output=True, check=False)
    assert (result.returncode, file.read_text() == "new" * 10_000) == (-number, True)


def test_file_with_a_hard_link_is_unchanged_if_the_new_content_does_not_fit(file):
    os.link(file, file.with_name("link"))
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (1 << 24, limits[1]))
    try:
        with pytest.raises(ProblemError, match="too large"), destination(str(file)) as output:
            output.write(bytes(1 << 25))
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)
    assert file.read_bytes()[:100] == OLD.encode()
